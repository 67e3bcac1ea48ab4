'use strict';
/** @import { Find, Result, SearchScripts } from './search.js' */

/** The interactive elements of the pages: the search, and the list of pages. */
(() => {
  const root = document.body.dataset.root;
  /** @param {string} selector of an element that every page has */
  const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
  const input = /** @type {HTMLInputElement} */ (find('#searchField'));
  const results = find('#searchResults');
  for (const element of document.querySelectorAll('.search, .menu')) element.removeAttribute('hidden');

  // The button that opens the list of pages.

  const menu = find('.menu');
  menu.addEventListener('click', () => {
    const open = document.body.classList.toggle('menu-open');
    menu.setAttribute('aria-expanded', String(open));
  });

  // The playground shows pages in a frame beside its editor. A link that leaves the lessons must leave the frame.

  if (window.name === 'typekv-lesson') {
    document.documentElement.classList.add('beside-editor');
    for (const link of document.querySelectorAll('a[href^="http"]')) link.setAttribute('target', '_blank');
    for (const link of document.querySelectorAll('a[href*="playground.html"]')) link.setAttribute('target', '_top');
  }

  // Hints that the reader has opened are open again after Back. The entry of the browser's history remembers them.

  const hints = [...document.querySelectorAll('details.hint')];
  const rememberHints = () => history.replaceState({ openHints: hints.map((hint) => hint.hasAttribute('open')) }, '');
  for (const [i, hint] of hints.entries()) {
    if (history.state?.openHints?.[i] === true) hint.setAttribute('open', '');
    hint.addEventListener('toggle', rememberHints);
  }
  if (hints.length > 0) addEventListener('hashchange', rememberHints);

  // A link to a target inside a closed block opens the block. So does a link to the heading directly above it, unless
  // the block is a hint or an answer.

  function openTarget() {
    const target = location.hash === '' ? null : document.getElementById(decodeURIComponent(location.hash.slice(1)));
    target?.closest('details:not([open])')?.setAttribute('open', '');
    const below = target?.closest('h2, h3, h4')?.nextElementSibling;
    if (below?.matches('details.more')) below.setAttribute('open', '');
  }
  addEventListener('hashchange', openTarget);
  openTarget();

  // Search. The index is loaded at first use. It is a script, because a page that was opened from disk may not fetch
  // data.

  /** @type {Promise<Find> | undefined} */
  let loading;
  let selected = -1;

  /** @param {string} path */
  function loadScript(path) {
    return new Promise((resolve, reject) => {
      const script = document.createElement('script');
      script.src = `${root}/assets/${path}`;
      script.onload = resolve;
      script.onerror = reject;
      document.head.append(script);
    });
  }

  function loadIndex() {
    loading ??= loadScript('minisearch.js')
      .then(() => loadScript('search-index.js'))
      .then(() => loadScript('search.js'))
      .then(() => /** @type {typeof window & SearchScripts} */ (window).TYPEKV_FIND);
    return loading;
  }

  /**
   * @template {keyof HTMLElementTagNameMap} Tag
   * @param {Tag} tag
   * @param {string} className
   * @param {string} text
   */
  function element(tag, className, text) {
    const made = document.createElement(tag);
    made.className = className;
    made.textContent = text;
    return made;
  }

  /**
   * @param {Result} result
   * @param {number} position
   */
  function resultItem({ address, page, section, excerpt }, position) {
    const link = element('a', '', '');
    link.id = `result-${position}`;
    link.setAttribute('role', 'option');
    link.href = `${root}/${address}`;
    link.tabIndex = -1;
    link.append(
      element('strong', '', section),
      element('span', 'result-page', section === page ? '' : page),
      element('span', 'result-text', excerpt),
    );
    return link;
  }

  /** @param {string} text */
  function noResults(text) {
    const item = element('p', 'nothing', `No results for “${text}”.`);
    item.setAttribute('role', 'option');
    item.setAttribute('aria-disabled', 'true');
    return item;
  }

  const RESULTS_MAX = 8;

  async function search() {
    const findResults = await loadIndex();
    const text = input.value.trim();
    const found = findResults(text, location.pathname.split('/').at(-1) ?? '').slice(0, RESULTS_MAX);
    results.replaceChildren(...found.map(resultItem));
    if (text !== '' && found.length === 0) results.append(noResults(text));
    show(text !== '' && document.activeElement === input);
    select(found.length > 0 ? 0 : -1);
  }

  /** @param {boolean} open */
  function show(open) {
    results.hidden = !open;
    input.setAttribute('aria-expanded', String(open));
    if (!open) input.removeAttribute('aria-activedescendant');
  }

  /** @param {number} position */
  function select(position) {
    const items = [...results.querySelectorAll('a')];
    selected = items.length === 0 ? -1 : (position + items.length) % items.length;
    items.forEach((item, i) => item.setAttribute('aria-selected', String(i === selected)));
    const active = items[selected];
    if (active === undefined) return input.removeAttribute('aria-activedescendant');
    input.setAttribute('aria-activedescendant', active.id);
    active.scrollIntoView({ block: 'nearest' });
  }

  /** The results may be closed, or not there yet while the index loads. */
  async function openResult() {
    if (results.hidden) await search();
    results.querySelectorAll('a')[selected]?.click();
  }

  /** @type {Record<string, () => unknown>} */
  const KEYS = {
    ArrowDown: () => (results.hidden ? search() : select(selected + 1)),
    ArrowUp: () => (results.hidden ? search() : select(selected - 1)),
    Enter: openResult,
    Escape: () => show(false),
  };

  for (const name of ['focus', 'click', 'input']) input.addEventListener(name, search);
  input.addEventListener('keydown', (event) => {
    const action = KEYS[event.key];
    // A second Escape is left to the browser, which empties the field.
    if (action === undefined || event.isComposing || (results.hidden && event.key === 'Escape')) return;
    event.preventDefault();
    action();
  });
  results.addEventListener('click', () => show(false));
  document.addEventListener('click', ({ target }) => {
    if (!(target instanceof Element && target.closest('.search'))) show(false);
  });
  document.addEventListener('keydown', (event) => {
    const [target] = event.composedPath();
    const typing = target instanceof Element && target.closest('input, textarea, [contenteditable]');
    if (event.key !== '/' || typing || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    input.focus();
  });
})();
