/** The view of one item of the list. */
export interface ItemView<Item> {
  readonly node: HTMLElement;
  show(item: Item): void;
}

/**
 * Renders a list as the children of an element. Each item keeps its element across updates, so that the focus and the
 * selection are preserved.
 */
export class KeyedList<Item> {
  private readonly views = new Map<number, ItemView<Item>>();

  constructor(
    private readonly parent: HTMLElement,
    private readonly keyOf: (item: Item) => number,
    private readonly make: (item: Item) => ItemView<Item>,
  ) {}

  show(items: readonly Item[]): void {
    const keys = new Set(items.map(this.keyOf));
    for (const [key, { node }] of this.views)
      if (!keys.has(key)) {
        node.remove();
        this.views.delete(key);
      }
    items.forEach((item, i) => {
      const view = this.views.get(this.keyOf(item)) ?? this.make(item);
      this.views.set(this.keyOf(item), view);
      view.show(item);
      if (this.parent.children[i] !== view.node) this.parent.insertBefore(view.node, this.parent.children[i] ?? null);
    });
  }
}

/** Sets the text of an element only if it has changed, because the user may be selecting it. */
export function setText(node: Element, text: string): void {
  if (node.textContent !== text) node.textContent = text;
}

/** Turns a button on or off. Unlike a disabled button, it keeps the focus, so its listener must ask `isOff`. */
export function setOff(button: HTMLButtonElement, off: boolean): void {
  button.setAttribute('aria-disabled', String(off));
}

export function isOff(button: HTMLButtonElement): boolean {
  return button.getAttribute('aria-disabled') === 'true';
}
