/** Appends the generated reference to the pages before they are parsed, so that the search and the link checks cover it too. */
import { createRequire } from 'node:module';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';

// Vite would bundle an import into the configuration, with all the sources of kts that it needs. Node.js loads them as they are.
const { siteText } = createRequire(import.meta.url)('../../scripts/reference/site-text.ts');

export function appendGenerated(markdown: MarkdownRenderer): void {
  const texts: Map<string, string> = siteText();
  markdown.core.ruler.before('normalize', 'append-generated', (state) => {
    const text = texts.get((state.env as MarkdownEnv).relativePath);
    if (text !== undefined && !state.inlineMode) state.src += `\n${text}`;
  });
}
