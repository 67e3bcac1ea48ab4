'use strict';

const path = require('node:path');
const { MAY_IMPORT, PARTS, PART_FOLDERS } = require('./layout-map');

/**
 * A place in the repository.
 * @typedef {object} Place
 * @property {string} [layer] the top-level folder, or `part` for labs/ and reference/. Missing outside the layout
 * @property {string} [folder] the top-level folder of a file
 * @property {string} [part]
 * @property {string} [importName]
 * @property {boolean} [atRoot]
 */

const ROOT = path.resolve(__dirname, '../..');

/**
 * @param {string} filename
 * @returns {Place}
 */
function placeOfFile(filename) {
  const relative = path.relative(ROOT, filename).split(path.sep).join('/');
  const [folder = '', ...inside] = relative.split('/');
  if (folder === '..') return { folder, layer: undefined, atRoot: false };
  if (inside.length === 0) return { folder: '', layer: undefined, atRoot: true };
  if (PART_FOLDERS.includes(folder)) {
    const [part] = inside;
    return { folder, layer: 'part', part, atRoot: false, importName: importName('labs', inside) };
  }
  return {
    folder,
    layer: folder in MAY_IMPORT ? folder : undefined,
    atRoot: false,
    importName: importName(folder, inside),
  };
}

/**
 * The place that a `#…` name refers to; `layer` is undefined for an unknown name.
 * @param {string} specifier
 * @returns {Place}
 */
function placeOfName(specifier) {
  const [name = '', part = ''] = specifier.slice(1).split('/');
  if (name === 'labs' && PARTS.includes(part)) return { layer: 'part', part };
  return { layer: name !== 'part' && name in MAY_IMPORT ? name : undefined };
}

/**
 * @param {string} first
 * @param {string[]} rest
 */
function importName(first, rest) {
  return `#${[first, ...rest].join('/').replace(/\.(ts|js)$/, '')}`;
}

module.exports = { ROOT, placeOfFile, placeOfName };
