/** What shows one item. */
export interface ItemView<Item> {
  readonly node: HTMLElement;
  show(item: Item): void;
}

/**
 * The children of an element, one for each item. An item keeps its element, so that the focus and the selection stay.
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

/** Does not touch a text that is already there: the reader may be selecting it. */
export function setText(node: Element, text: string): void {
  if (node.textContent !== text) node.textContent = text;
}
