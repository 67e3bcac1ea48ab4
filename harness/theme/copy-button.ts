/**
 * A command with a button that copies it. A long command wraps, but not within a word such as `--seed`.
 * @param markup the command, escaped
 */
export function commandLine(markup: string): string {
  const words = markup.replace(/\S+/g, (word) => (word.includes('-') ? `<span>${word}</span>` : word));
  return `<div class="command"><code>${words}</code>${copyButton('command')}</div>`;
}

/** A button that copies the text of the element before it. It is hidden unless the page's script has run. */
export function copyButton(what: 'command' | 'code'): string {
  return `<button type="button" class="copy" title="Copy the ${what}" aria-live="polite">Copy</button>`;
}

/**
 * The script of all these buttons, including those that a page inserts later. A page that was opened from disk may lack
 * the clipboard API, so the fallback is to select the text and to copy the selection.
 */
export const COPY_SCRIPT = `
addEventListener('click', async ({ target: button }) => {
  if (!button.matches?.('button.copy')) return;
  const source = button.previousElementSibling;
  let isCopied = true;
  try {
    await navigator.clipboard.writeText(source.textContent);
  } catch {
    getSelection().selectAllChildren(source);
    isCopied = document.execCommand('copy');
  }
  button.textContent = isCopied ? 'Copied' : 'Press Ctrl+C';
  setTimeout(() => (button.textContent = 'Copy'), 2000);
});
`;
