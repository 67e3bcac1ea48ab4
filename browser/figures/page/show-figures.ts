import { PICTURE_STYLE } from '#browser/figures/picture/style';

import { Figure, type OpenRun } from './figure';

/**
 * Starts the figures of this page.
 * @param open takes the URL of the site's assets folder, and returns the function that creates a figure's run
 */
export function showFigures(open: (assets: string) => OpenRun): void {
  const style = document.createElement('style');
  style.textContent = PICTURE_STYLE;
  document.head.append(style);

  const { assets = '' } = (document.currentScript as HTMLScriptElement).dataset;
  for (const element of document.querySelectorAll<HTMLElement>('figure[data-simulation]'))
    new Figure(element, open(assets));
}
