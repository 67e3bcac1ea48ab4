/** A submission cannot be read. The message is a sentence for the instructor, and becomes the reason in its row. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
}
