'use strict';
/** What helps to read a long page: tables and diagrams that fit a phone, and the reader's place in the contents. */
(() => {
  // Tables. If a phone leaves too little room for the sentences of a table, each row becomes a block in which every
  // cell has the name of its column. All widths are numbers of characters.

  const WIDTH = { phone: 42, betweenCells: 2, number: 4, shortCell: 30, sentenceMin: 18 };
  /** @param {string[]} texts */
  const longest = (texts) => Math.max(0, ...texts.map(({ length }) => length));

  for (const table of /** @type {NodeListOf<HTMLTableElement>} */ (document.querySelectorAll('.table > table'))) {
    const [head = [], ...rows] = [...table.rows].map(({ cells }) => [...cells]);
    const columns = head.map(({ textContent: name }, i) => {
      const cells = rows.flatMap((row) => row[i] ?? []);
      const texts = cells.map(({ textContent }) => textContent);
      const width = longest([...name.split(' '), ...texts]);
      const isLong = width > WIDTH.shortCell;
      const needed = isLong ? Math.max(WIDTH.sentenceMin, longest(texts.join(' ').split(' '))) : width;
      return { name, cells, isLong, needed, isNumber: width <= WIDTH.number };
    });
    const needed = columns.reduce((sum, column) => sum + column.needed + WIDTH.betweenCells, -WIDTH.betweenCells);
    // A table of short values stays a table, because one compares its columns. It scrolls if it must.
    table.classList.toggle('stacked', needed > WIDTH.phone && columns.some(({ isLong }) => isLong));
    table.classList.toggle('numbered', columns[0]?.isNumber === true);
    for (const { name, cells, isLong } of columns)
      for (const cell of cells) {
        cell.dataset.column = name;
        cell.classList.toggle('sentence', isLong);
      }
  }

  // Diagrams. On a phone, the style sheet chooses a font size at which the longest line fits.

  for (const code of document.querySelectorAll('pre > .language-text'))
    code.parentElement?.style.setProperty('--characters', String(longest(code.textContent.split('\n'))));

  // The contents. On a narrow screen they are a bar that names the current section, and opens as a list.

  /** @type {HTMLElement | null} */
  const contents = document.querySelector('.contents');
  const [bar, list] = [contents?.querySelector('button'), contents?.querySelector('ul')];
  const label = bar?.firstElementChild;
  if (!contents || !bar || !list || !label) return;
  const links = [...contents.querySelectorAll('a')];
  const headings = links.map(({ hash }) => document.getElementById(decodeURIComponent(hash.slice(1))));
  const pageTitle = bar.textContent;
  /** @type {HTMLAnchorElement | undefined} */
  let current;

  const markPlace = () => {
    const left = document.documentElement.scrollHeight - innerHeight - scrollY;
    contents.style.setProperty('--read', String(scrollY / Math.max(1, scrollY + left)));
    // A section begins for the reader when its heading is where a link to it would put it. The last headings never get
    // there, so near the end of the page this line moves down.
    const top = parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop) + 8;
    const line = Math.max(top, Math.min(top + scrollY, innerHeight - 4 * left));
    const link =
      links[headings.findLastIndex((each) => each?.offsetParent && each.getBoundingClientRect().top <= line)];
    if (link === current) return;
    current?.removeAttribute('aria-current');
    current = link;
    link?.setAttribute('aria-current', 'location');
    const section = link?.closest('.contents > ul > li')?.firstElementChild;
    const names = [...new Set([section, link])].map((each) => each?.textContent ?? pageTitle);
    label.textContent = names.join(' › ');
    showCurrent();
  };

  /** Scrolls only the list. `scrollIntoView` would also interrupt the scrolling of the page. */
  const showCurrent = () => {
    if (current) list.scrollTop = current.offsetTop - list.offsetTop - list.clientHeight / 2;
  };

  /** @param {boolean} isOpen */
  const open = (isOpen) => {
    bar.setAttribute('aria-expanded', String(isOpen));
    if (isOpen) showCurrent();
  };

  document.addEventListener('click', (event) =>
    open(event.composedPath().includes(bar) && bar.ariaExpanded === 'false'),
  );
  document.addEventListener('keydown', ({ key }) => key === 'Escape' && open(false));
  for (const event of ['scroll', 'resize']) addEventListener(event, markPlace, { passive: true });
  markPlace();
})();
