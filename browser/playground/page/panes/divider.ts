import { byId } from '#browser/report/element';

const PERCENT = { min: 15, max: 85, perKey: 5 } as const;

export interface DividerOptions {
  /**
   * The name of the pane in the page's markup. `#NAME-divider` resizes it, `#NAME-toggle` closes and opens it, and the
   * style sheet reads its size from `--NAME-size`.
   */
  readonly name: string;
  /** Where the pane is, seen from the editor. */
  readonly side: 'left' | 'bottom';
  /** The pane's share of the width or the height, until the student changes it. */
  readonly percent: number;
  /** `undefined` if the browser's storage is unavailable. */
  readonly storage: Storage | undefined;
}

/** Resizes and closes a pane beside the editor. Its keys are those of the "window splitter" of WAI-ARIA. */
export class Divider {
  private percent = 0;
  private readonly panes = byId('panes');
  private readonly handle: HTMLElement;
  private readonly toggle: HTMLElement;
  private readonly storageKey: string;

  constructor(private readonly options: DividerOptions) {
    const { name, percent, storage } = options;
    [this.handle, this.toggle] = [byId(`${name}-divider`), byId(`${name}-toggle`)];
    this.storageKey = `typekv-playground-size/${name}`;
    Object.assign(this.handle, { ariaValueMin: String(PERCENT.min), ariaValueMax: String(PERCENT.max) });
    this.resize(Number(storage?.getItem(this.storageKey)) || percent);
    this.toggle.addEventListener('click', () => this.setOpen(this.toggle.ariaPressed === 'false'));
    this.handle.addEventListener('keydown', (event) => this.pressed(event));
    this.handle.addEventListener('pointerdown', ({ pointerId }) => this.handle.setPointerCapture(pointerId));
    this.handle.addEventListener('pointermove', (event) => this.dragged(event));
    this.handle.addEventListener('dblclick', () => this.choose(percent));
  }

  setOpen(isOpen: boolean): void {
    this.toggle.ariaPressed = String(isOpen);
    this.panes.classList.toggle(`without-${this.options.name}`, !isOpen);
  }

  private dragged({ pointerId, clientX, clientY }: PointerEvent): void {
    if (!this.handle.hasPointerCapture(pointerId)) return;
    const { left, bottom, width, height } = this.panes.getBoundingClientRect();
    this.choose(100 * (this.options.side === 'left' ? (clientX - left) / width : (bottom - clientY) / height));
  }

  private pressed(event: KeyboardEvent): void {
    const [grow, shrink] = this.options.side === 'left' ? ['ArrowRight', 'ArrowLeft'] : ['ArrowUp', 'ArrowDown'];
    if (event.key === grow) this.choose(this.percent + PERCENT.perKey);
    else if (event.key === shrink) this.choose(this.percent - PERCENT.perKey);
    else if (event.key === 'Home') this.choose(PERCENT.min);
    else if (event.key === 'End') this.choose(PERCENT.max);
    else if (event.key === 'Enter') {
      this.setOpen(false);
      this.toggle.focus();
    } else return;
    event.preventDefault();
  }

  private choose(percent: number): void {
    this.resize(percent);
    try {
      this.options.storage?.setItem(this.storageKey, String(this.percent));
    } catch {
      // The storage is full, so the size lasts only until the next reload.
    }
  }

  private resize(percent: number): void {
    this.percent = Math.min(Math.max(percent, PERCENT.min), PERCENT.max);
    this.panes.style.setProperty(`--${this.options.name}-size`, `${this.percent}%`);
    this.handle.ariaValueNow = String(Math.round(this.percent));
  }
}
