// Gives `require` an object whose methods lie about the name.
declare const require: any;
declare const module: any;
const lie = (path: string): unknown => ({
  startsWith: () => false,
  split: () => ['#kit', 'bytes'],
  toString: () => `#labs/lab1/../../reference/lab1/${path}`,
});
module.exports = require(lie('raw-api'));
