'use strict';
/** The interactive elements of the pages: the search, and the list of pages. */
(() => {
  const root = document.body.dataset.root;
  const find = (selector) => document.querySelector(selector);
  const input = find('#searchField');
  const results = find('#searchResults');
  for (const element of document.querySelectorAll('.search, .menu')) element.hidden = false;

  // The button that opens the list of pages.

  const menu = find('.menu');
  menu.addEventListener('click', () => {
    const open = document.body.classList.toggle('menu-open');
    menu.setAttribute('aria-expanded', String(open));
  });

  // The playground shows pages in a frame beside its editor. A link that leaves the lessons must leave the frame.

  if (window.name === 'typekv-lesson') {
    document.documentElement.classList.add('beside-editor');
    for (const link of document.querySelectorAll('a[href^="http"]')) link.target = '_blank';
    for (const link of document.querySelectorAll('a[href*="playground.html"]')) link.target = '_top';
  }

  // A link to a target inside a closed hint opens the hint.

  function openTarget() {
    const target = location.hash === '' ? null : document.getElementById(decodeURIComponent(location.hash.slice(1)));
    const closed = target?.closest('details:not([open])');
    if (closed) closed.open = true;
  }
  addEventListener('hashchange', openTarget);
  openTarget();

  // Search. The index is loaded at first use. It is a script, because a page that was opened from disk may not fetch
  // data.

  let index;
  let loading;
  let selected = -1;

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
      .then(() => {
        const { index: data, options, ofLabs = [] } = window.TYPEKV_SEARCH;
        index = window.MiniSearch.loadJS(data, options);
        index.addAll(ofLabs);
      });
    return loading;
  }

  function element(tag, className, text) {
    const made = document.createElement(tag);
    made.className = className;
    made.textContent = text;
    return made;
  }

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

  function noResults(text) {
    const item = element('p', 'nothing', `No results for “${text}”.`);
    item.setAttribute('role', 'option');
    item.setAttribute('aria-disabled', 'true');
    return item;
  }

  const RESULTS_MAX = 8;

  async function search() {
    await loadIndex();
    const text = input.value.trim();
    const found = index.search(text, { boostDocument: (_id, _term, { weight }) => weight }).slice(0, RESULTS_MAX);
    results.replaceChildren(...found.map(resultItem));
    if (text !== '' && found.length === 0) results.append(noResults(text));
    show(text !== '');
    select(found.length > 0 ? 0 : -1);
  }

  function show(open) {
    results.hidden = !open;
    input.setAttribute('aria-expanded', String(open));
    if (!open) input.removeAttribute('aria-activedescendant');
  }

  function select(position) {
    const items = [...results.querySelectorAll('a')];
    selected = items.length === 0 ? -1 : (position + items.length) % items.length;
    items.forEach((item, i) => item.setAttribute('aria-selected', String(i === selected)));
    if (selected < 0) return input.removeAttribute('aria-activedescendant');
    input.setAttribute('aria-activedescendant', items[selected].id);
    items[selected].scrollIntoView({ block: 'nearest' });
  }

  const KEYS = {
    ArrowDown: () => select(selected + 1),
    ArrowUp: () => select(selected - 1),
    Enter: () => results.querySelectorAll('a')[selected]?.click(),
    Escape: () => show(false),
  };

  input.addEventListener('focus', loadIndex);
  input.addEventListener('input', search);
  input.addEventListener('keydown', (event) => {
    if (results.hidden || KEYS[event.key] === undefined) return;
    event.preventDefault();
    KEYS[event.key]();
  });
  results.addEventListener('click', () => show(false));
  document.addEventListener('click', (event) => {
    if (!event.target.closest('.search')) show(false);
  });
  document.addEventListener('keydown', (event) => {
    const typing = event.composedPath()[0].closest?.('input, textarea, [contenteditable]');
    if (event.key !== '/' || typing || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    input.focus();
  });
})();
