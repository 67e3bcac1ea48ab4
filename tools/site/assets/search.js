'use strict';
/** @import { AsPlainObject, default as MiniSearch, Options } from 'minisearch' */

/**
 * Finds and orders the results of the search. `site.js` loads this script after the library and the index.
 *
 * @typedef {{ address: string, page: string, section: string, excerpt: string }} Result
 * @typedef {(text: string, currentPage: string) => Result[]} Find
 *
 * @typedef {{ index: AsPlainObject, options: Options, tests: Record<string, Result>, ofLabs?: object[] }} SearchData
 *
 * @typedef {object} SearchScripts The globals that the scripts of the search define.
 * @property {typeof MiniSearch} MiniSearch
 * @property {SearchData} TYPEKV_SEARCH
 * @property {Find} TYPEKV_FIND
 */
(() => {
  const scripts = /** @type {typeof window & SearchScripts} */ (window);
  const { index: data, options, tests, ofLabs = [] } = scripts.TYPEKV_SEARCH;
  const index = scripts.MiniSearch.loadJS(data, options);
  index.addAll(ofLabs);

  /**
   * A lesson explains a property under its noun, so "linearizable" also finds "Linearizability". We search for each
   * form by itself. Otherwise a section that only uses both would come before the explanation.
   * @param {string} text
   * @returns {Result[]}
   */
  function findSections(text) {
    const forms = new Set([text, text.replace(/izable\b/g, 'izability')]);
    const found = [...forms]
      .flatMap((form) => index.search(form, { boostDocument: (_id, _term, stored) => Number(stored?.weight) }))
      .sort((left, right) => right.score - left.score);
    const byAddress = new Map(
      found.map(({ address, page, section, excerpt }) => [address, { address, page, section, excerpt }]),
    );
    return [...byAddress.values()];
  }

  /**
   * The name or the id of a test finds its task first. If several parts have the name, the one on the current page
   * comes before the others. A single word such as `snapshots` is more often meant as a term, so the section that
   * explains it stays first, unless the current page has a test of that name.
   */
  scripts.TYPEKV_FIND = (text, currentPage) => {
    const name = text.toLowerCase();
    const tasks = Object.entries(tests).flatMap(([id, task]) => (id === name || id.endsWith(`/${name}`) ? task : []));
    const here = tasks.filter(({ address }) => address.startsWith(`${currentPage}#`));
    const sections = findSections(name);
    const explaining = /^[a-z]+$/.test(name) ? sections.slice(0, 1) : [];
    const first = [...new Set([...here, ...explaining, ...tasks])];
    return [...first, ...sections.filter(({ address }) => first.every((each) => each.address !== address))];
  };
})();
