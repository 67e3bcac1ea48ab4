/**
 * Converts the hints of a page from `<details>`, which every Markdown viewer shows collapsed, to `::: hint TITLE`
 * blocks, from which the pages are rendered. Line numbers are preserved.
 */
export function hintsAsBlocks(markdown: string): string {
  return markdown.replace(
    /^<details>\n<summary>(.*)<\/summary>$([\s\S]*?)^<\/details>$/gm,
    (_, title: string, text: string) => `\n::: hint ${title}${text}:::`,
  );
}
