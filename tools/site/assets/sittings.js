'use strict';
/**
 * Lets a reader take a lesson in sittings: first the idea, then one task at a time, and then the rest. The address
 * `lab1.html?sitting=2` shows only the second one. Without it, in print and without scripts, the page is whole.
 */
(() => {
  /** Slower than for prose, because a lesson has tables and code. */
  const WORDS_PER_MINUTE = 150;

  const article = document.querySelector('article:has(> h2#tasks ~ h3[id^="task-"])');
  if (article === null) return;

  /**
   * A heading of level 2 or 3, and the elements up to the next one.
   * @typedef {{ id: string, title: string, parent: Section | undefined, elements: HTMLElement[] }} Section
   */
  /** @typedef {{ title: string, sections: Section[] }} Sitting */

  /** @param {Element} lesson */
  function readSections(lesson) {
    /** @type {Section[]} */
    const sections = [];
    for (const element of /** @type {HTMLCollectionOf<HTMLElement>} */ (lesson.children)) {
      if (element.matches('h2, h3')) {
        const parent = element.matches('h3') ? sections.findLast((each) => each.parent === undefined) : undefined;
        sections.push({ id: element.id, title: element.textContent, parent, elements: [] });
      }
      sections.at(-1)?.elements.push(element);
    }
    return sections;
  }

  /**
   * The anchors of this page to which a section links.
   * @param {Section} section
   */
  function linkedIds({ elements }) {
    const links = elements.flatMap((element) => [...element.querySelectorAll('a')]);
    return links
      .filter((link) => link.pathname === location.pathname && !link.matches('.header-anchor'))
      .map(({ hash }) => hash.slice(1));
  }

  /**
   * A task, the sections of the contract to which it links, and the hints about those.
   * @param {Section} task
   * @param {Section[]} sections
   */
  function taskSections(task, sections) {
    /** @param {string} id */
    const below = (id) => sections.filter(({ parent }) => parent?.id === id);
    const rules = below('the-contract').filter(({ id }) => linkedIds(task).includes(id));
    const hints = below('hints').filter((group) => rules.some(({ id }) => linkedIds(group).includes(id)));
    return [task, ...rules, ...hints];
  }

  /**
   * Every section is in at least one sitting.
   * @param {Section[]} sections
   * @returns {Sitting[]}
   */
  function planSittings(sections) {
    const idea = sections.slice(
      0,
      sections.findIndex(({ id }) => id === 'tasks'),
    );
    const tasks = sections
      .filter(({ id, parent }) => parent?.id === 'tasks' && id.startsWith('task-'))
      .map((task) => ({ title: task.title, sections: taskSections(task, sections) }));
    const seen = new Set(idea);
    for (const task of tasks) {
      // The text that introduces the tasks, the contract or the hints is shown with the first task that needs it.
      const parents = task.sections.flatMap(({ parent }) => parent ?? []);
      task.sections.push(...new Set(parents.filter((parent) => !seen.has(parent))));
      for (const section of task.sections) seen.add(section);
    }
    const rest = sections.filter((section) => !seen.has(section));
    return [
      { title: 'The problem and the idea', sections: idea },
      ...tasks,
      { title: 'Tests, questions and the rest', sections: rest },
    ];
  }

  /**
   * `innerText` leaves out closed hints and answers.
   * @param {Sitting} sitting
   */
  function minutesToRead({ sections }) {
    const text = sections.flatMap(({ elements }) => elements.map(({ innerText }) => innerText)).join(' ');
    return Math.ceil(text.split(/\s+/).length / WORDS_PER_MINUTE);
  }

  /**
   * @template {keyof HTMLElementTagNameMap} Tag
   * @param {Tag} tag
   * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
   * @param {...(Node | string)} children
   */
  function make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  }

  /**
   * @param {number} index
   * @param {Partial<HTMLAnchorElement>} properties
   */
  function linkTo(index, properties) {
    return make('a', { href: `?sitting=${index + 1}`, ...properties }, sittings[index]?.title ?? '');
  }

  /** The list of sittings. It is closed while one of them is shown. */
  function makeList() {
    const items = sittings.map((sitting, i) =>
      make(
        'li',
        {},
        linkTo(i, { ariaCurrent: i === current ? 'step' : null }),
        make('span', {}, `${minutesToRead(sitting)} min`),
      ),
    );
    const isWhole = shown === undefined;
    const summary = isWhole ? 'Read this lesson task by task' : `You are reading: ${shown.title}`;
    const whole = isWhole ? [] : [make('a', { href: location.pathname }, 'Show the whole lesson')];
    return make(
      'details',
      { className: 'sittings', open: isWhole },
      make('summary', {}, summary),
      make('ol', {}, ...items),
      ...whole,
    );
  }

  /**
   * Hides the other sections and their lines in the contents. The heading above a visible subsection stays.
   * @param {Section[]} visible
   */
  function showOnly(visible) {
    for (const section of sections.filter((each) => !visible.includes(each))) {
      const isParent = visible.some(({ parent }) => parent === section);
      for (const element of section.elements.slice(isParent ? 1 : 0)) element.classList.add('other-sitting');
      if (!isParent)
        document.querySelector(`.contents li:has(> [href="#${section.id}"])`)?.classList.add('other-sitting');
    }
  }

  /** "Previous" and "Next" lead through the sittings. Before the first and after the last, they lead to other pages. */
  function linkNeighbours() {
    const neighbours = document.querySelector('.neighbours');
    /** @type {(rel: string, i: number) => Element | string} */
    const link = (rel, i) => (sittings[i] ? linkTo(i, { rel }) : (neighbours?.querySelector(`[rel="${rel}"]`) ?? ''));
    neighbours?.replaceChildren(link('prev', current - 1), link('next', current + 1));
  }

  /** A link to a hidden section opens the whole page there. "Back" returns to the sitting. */
  function followAnchor() {
    const target = document.getElementById(decodeURIComponent(location.hash.slice(1)));
    if (target?.closest('.other-sitting')) location.replace(location.pathname + location.hash);
  }

  const sections = readSections(article);
  const sittings = planSittings(sections);
  const current = Number(new URLSearchParams(location.search).get('sitting')) - 1;
  const shown = sittings[current];
  sections[0]?.elements[0]?.before(makeList());
  if (shown === undefined) return;
  showOnly(shown.sections);
  linkNeighbours();
  addEventListener('hashchange', followAnchor);
  followAnchor();
})();
