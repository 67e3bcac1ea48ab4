/** Continues the courses of the older releases. Each release adds one, so they would slow down the default job. */
import { RECORDED, testRecordedCourse } from './recorded-course';

describe.each(RECORDED.slice(0, -1))('the course of version %s', testRecordedCourse);
