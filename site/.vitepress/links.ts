/** Adapts the relative links of the pages, which are written for the repository's tree. */
import fs from 'node:fs';
import path from 'node:path';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';

const ROOT = path.resolve(import.meta.dirname, '../..');
export const DOCS = path.join(ROOT, 'docs');

/**
 * Points links to a README at its folder's index, and links out of docs at `filesUrl`, where the repository's files are
 * served. Without that URL, such a link becomes text with the path as its tooltip. A missing file fails the build.
 */
export function rewriteLinks(markdown: MarkdownRenderer, filesUrl: string | undefined): void {
  markdown.core.ruler.push('rewrite-links', (state) => {
    const page = (state.env as MarkdownEnv).path;
    const tokens = state.tokens.flatMap((block) => block.children ?? []);
    for (const [index, token] of tokens.entries()) {
      const href = token.type === 'link_open' ? token.attrGet('href') : null;
      if (href === null || /^(?:\w+:|#)/.test(href)) continue;
      const [target, hash = ''] = href.split(/(?=#)/);
      const file = path.resolve(path.dirname(page), decodeURI(target));
      if (file.startsWith(DOCS + path.sep)) {
        token.attrSet('href', target.replace(/README\.md$/, 'index.md') + hash);
        continue;
      }
      if (!fs.existsSync(file)) throw new Error(`${path.relative(ROOT, page)} links to the missing file ${href}`);
      const name = path.relative(ROOT, file).replaceAll(path.sep, '/');
      if (filesUrl) {
        token.attrSet('href', `${filesUrl}/${name}${hash}`);
      } else {
        const close = tokens.slice(index).find(({ type }) => type === 'link_close');
        Object.assign(token, { type: 'span_open', tag: 'span', attrs: [['title', `${name} in the repository`]] });
        Object.assign(close ?? {}, { type: 'span_close', tag: 'span' });
      }
    }
  });
}
