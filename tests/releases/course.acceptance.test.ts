/** Continues the course of the latest release. `course.grader.test.ts` does so for the older ones. */
import { RECORDED, testRecordedCourse } from './recorded-course';

test('versions 0.4.0 to 0.9.0 have recorded a course', () => {
  expect(RECORDED).toEqual(expect.arrayContaining(['0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0']));
});

describe.each(RECORDED.slice(-1))('the course of version %s', testRecordedCourse);
