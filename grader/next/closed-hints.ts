/**
 * Hints are `<details>` in the files, so that they are closed in every viewer of Markdown. Here they become blocks
 * `::: hint TITLE`, which the pages are made from. Each line keeps its number.
 */
export function hintsAsBlocks(markdown: string): string {
  return markdown.replace(
    /^<details>\n<summary>(.*)<\/summary>$([\s\S]*?)^<\/details>$/gm,
    (_, title: string, text: string) => `\n::: hint ${title}${text}:::`,
  );
}
