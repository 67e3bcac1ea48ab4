/** The event that a page's window gets when the theme has changed. A canvas must then be drawn again. */
export const THEME_EVENT = 'typekv-theme';

/**
 * The script of the theme switch. It also gives the root element the class `scripted`.
 *
 * The choice is stored in the browser, and other open pages follow it. Firefox gives each file on disk a storage of its
 * own, so such a page also keeps the choice in a cookie, which these files share.
 */
export const THEME_SCRIPT = `
(() => {
  const KEY = 'typekv-theme';
  const root = document.documentElement;
  const system = matchMedia('(prefers-color-scheme: dark)');
  const announce = () => dispatchEvent(new Event('${THEME_EVENT}'));
  const apply = (theme) => {
    if (theme === 'light' || theme === 'dark') root.dataset.theme = theme;
    announce();
  };
  root.classList.add('scripted');
  try {
    apply(document.cookie.match(KEY + '=(light|dark)')?.[1] ?? localStorage.getItem(KEY));
  } catch {}
  addEventListener('click', ({ target }) => {
    if (!target.closest?.('#theme')) return;
    const isDark = root.dataset.theme === undefined ? system.matches : root.dataset.theme === 'dark';
    apply(isDark ? 'light' : 'dark');
    try {
      if (location.protocol === 'file:')
        document.cookie = KEY + '=' + root.dataset.theme + '; path=/; max-age=31536000';
      localStorage.setItem(KEY, root.dataset.theme);
    } catch {}
  });
  addEventListener('storage', ({ key, newValue }) => key === KEY && apply(newValue));
  system.addEventListener('change', announce);
})();
`;

/** The button. It is hidden unless `THEME_SCRIPT` has run. */
export const THEME_SWITCH = `<button type="button" id="theme" aria-label="Switch between light and dark" \
title="Switch between light and dark"><svg width="18" height="18" viewBox="0 0 18 18" aria-hidden="true">\
<circle cx="9" cy="9" r="7.5" fill="none" stroke="currentColor" stroke-width="1.5"/>\
<path d="M9 1.5a7.5 7.5 0 0 1 0 15z" fill="currentColor"/></svg></button>`;
