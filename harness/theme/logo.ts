/** A "T" of log entries, of which the newest has just changed. It has the same colours in both themes. */
const SHAPES = `<rect width="32" height="32" rx="8" fill="#2547d0"/><g fill="#fff">\
<rect x="5.5" y="7" width="6" height="6" rx="1.5"/><rect x="13" y="7" width="6" height="6" rx="1.5"/>\
<rect x="20.5" y="7" width="6" height="6" rx="1.5" fill="#ffcf33"/>\
<rect x="13" y="14.5" width="6" height="11.5" rx="1.5"/></g>`;

/** The logo as an element of a page, beside the name. */
export const LOGO = `<svg width="32" height="32" viewBox="0 0 32 32" aria-hidden="true">${SHAPES}</svg>`;

/** The logo as a file. */
export const LOGO_FILE = `<svg xmlns="http://www.w3.org/2000/svg" width="32" height="32" viewBox="0 0 32 32">\
${SHAPES}</svg>\n`;

/** The icon of a page's tab. A Content Security Policy must allow `img-src data:`. */
export const FAVICON = `<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(LOGO_FILE.trim())}">`;
