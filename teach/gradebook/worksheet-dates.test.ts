import { worksheetTime } from './worksheet-dates';

test.each([
  ['Monday, 1 March 2027, 11:59 PM', '2027-03-01T23:59:00'],
  ['Tuesday, March 2, 2027, 12:05 AM', '2027-03-02T00:05:00'],
  ['Tuesday, 2 March 2027, 13:05', '2027-03-02T13:05:00'],
  ['-', undefined],
  ['02/03/27 13:05', undefined],
])("the time '%s' of Moodle's worksheet is %s", (text, time) => {
  expect(worksheetTime({ headers: ['Identifier', 'Last modified (submission)'] }, [{ cells: ['', text] }])).toBe(time);
});
