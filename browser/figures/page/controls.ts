import { button, element } from '#browser/report/element';

/** A button of a figure. */
export interface Control {
  /** Identifies the button while its label changes. */
  readonly id: string;
  readonly label: string;
  readonly press: () => void;
  /** Default: true. */
  readonly canPress?: boolean;
  /** For a button that selects one of several things: whether it is selected. */
  readonly isOn?: boolean | undefined;
}

export interface ControlRow {
  /** Identifies the row. */
  readonly id: string;
  /** The text before the buttons. It also names them as a group. */
  readonly name?: string;
  readonly controls: readonly Control[];
  /** The text after the buttons. */
  readonly note?: string | undefined;
}

/**
 * The rows of buttons below a picture. They are updated in place, because a browser sends no click if a button leaves
 * the document between the press and the release of the mouse button.
 */
export class Controls {
  readonly root = element('div', { class: 'controls' });
  private rows: readonly ControlRow[] = [];
  private readonly nodes = new Map<string, Node>();

  show(rows: readonly ControlRow[]): void {
    const hasChanged = JSON.stringify(rows) !== JSON.stringify(this.rows);
    this.rows = rows;
    if (!hasChanged) return;
    setChildren(
      this.root,
      rows.map((row) => this.updateRow(row)),
    );
  }

  private updateRow({ id, name, controls, note = '' }: ControlRow): Node {
    const group: Record<string, string> = name === undefined ? {} : { role: 'group', 'aria-label': name };
    const row = this.node(`row ${id}`, () => element('div', group));
    const heading = name === undefined ? [] : [this.node(`name ${id}`, () => element('span', {}, name))];
    const buttons = controls.map((control) => this.updateButton(control));
    setChildren(row, [...heading, ...buttons, document.createTextNode(note)]);
    return row;
  }

  private updateButton({ id, label, canPress = true, isOn }: Control): Node {
    const shown = this.node(`button ${id}`, () => button(label, { 'data-id': id }, () => this.press(id)));
    // Keep the text node, too: it may be the target of the mouse.
    shown.firstChild!.nodeValue = label;
    // An unavailable button is not `disabled`, because it would lose the keyboard focus.
    if (canPress) shown.removeAttribute('aria-disabled');
    else shown.setAttribute('aria-disabled', 'true');
    if (isOn !== undefined) shown.setAttribute('aria-pressed', `${isOn}`);
    return shown;
  }

  private press(id: string): void {
    const control = this.rows.flatMap(({ controls }) => controls).find((candidate) => candidate.id === id)!;
    if (control.canPress !== false) control.press();
  }

  /** Returns the node with this key, and creates it at its first use. */
  private node<Kind extends Node>(key: string, create: () => Kind): Kind {
    if (!this.nodes.has(key)) this.nodes.set(key, create());
    return this.nodes.get(key) as Kind;
  }
}

/** Like `replaceChildren`, but does not detach the children that stay. */
function setChildren(parent: Node, children: readonly Node[]): void {
  for (const child of Array.from(parent.childNodes)) if (!children.includes(child)) child.remove();
  for (const [i, child] of children.entries())
    if (parent.childNodes[i] !== child) parent.insertBefore(child, parent.childNodes[i] ?? null);
}
