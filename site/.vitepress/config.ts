/** The site's configuration. The pages are the Markdown files in docs, which must also read well without the site. */
import fs from 'node:fs';
import path from 'node:path';
import { defineConfig } from 'vitepress';
import { bundleNotices, writeNotices } from '../../scripts/build/notices.ts';
import { AnchorCheck, githubSlug } from './anchors.ts';
import { appendGenerated } from './generated.ts';
import { DOCS, rewriteLinks } from './links.ts';
import { sidebars } from './sidebar.ts';

const SITE = path.resolve(import.meta.dirname, '..');
const { GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_SHA, SITE_BASE = '' } = process.env;
const repository = GITHUB_SERVER_URL && GITHUB_REPOSITORY ? `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}` : undefined;
const base = path.posix.join('/', SITE_BASE, '/');
const icon = fs.readFileSync(path.join(SITE, '../src/addons/dashboard/ui/icon.svg'), 'base64');
/** VitePress's theme includes this font without its licence. */
const FONT_NOTICE = {
  title: 'Inter, OFL-1.1',
  text: 'Copyright (c) 2016 The Inter Project Authors. Licensed under the SIL Open Font License 1.1: https://openfontlicense.org\n',
};
const anchors = new AnchorCheck(base);

export default defineConfig({
  title: 'kts',
  description: 'The manual of kts: Apache Kafka in TypeScript',
  base,
  head: [['link', { rel: 'icon', href: `data:image/svg+xml;base64,${icon}` }]],
  srcDir: DOCS,
  outDir: path.join(SITE, 'dist'),
  cacheDir: path.join(SITE, 'node_modules/.cache'),
  rewrites: (page) => page.replace(/README\.md$/, 'index.md'),
  metaChunk: true,
  markdown: {
    anchor: { slugify: githubSlug },
    // GitHub shows braces as text, but VitePress would read them as attributes or as Vue's interpolation.
    attrs: { disable: true },
    // A bare URL in the pages is a sample address, such as that of a local registry.
    linkify: false,
    languageAlias: { conf: 'properties' },
    config(markdown) {
      for (const name of ['text', 'code_inline']) {
        const render = markdown.renderer.rules[name]!;
        markdown.renderer.rules[name] = (...input) => render(...input).replaceAll('{{', '&#123;&#123;');
      }
      appendGenerated(markdown);
      rewriteLinks(markdown, repository && `${repository}/blob/${GITHUB_SHA || 'HEAD'}`);
      const renderFence = markdown.renderer.rules.fence!;
      markdown.renderer.rules.fence = (tokens, index, ...rest) =>
        tokens[index].info === 'mermaid'
          ? `<Diagram source="${markdown.utils.escapeHtml(tokens[index].content)}" />`
          : renderFence(tokens, index, ...rest);
    },
  },
  transformHtml: (html, _file, { page }) => anchors.add(page, html),
  buildEnd: () => anchors.verify(),
  vite: {
    plugins: [
      {
        // The pages are outside this package, so their imports of Vue cannot be resolved until the server bundle runs.
        name: 'external-vue',
        apply: 'build',
        enforce: 'pre',
        resolveId: (id, _importer, { ssr }) => (ssr && /^vue(?:$|\/)/.test(id) ? { id, external: true } : null),
      },
      {
        name: 'notices',
        apply: (config) => !config.build?.ssr,
        writeBundle(_options, bundle) {
          const ids = Object.values(bundle).flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
          const files = ids.map((id) => id.replace(/\?.*/, '')).filter((id) => !id.startsWith('\0'));
          writeNotices(path.join(SITE, 'dist'), [...bundleNotices(files), FONT_NOTICE]);
        },
      },
    ],
    // The search index is one large chunk, which is loaded with the first search.
    build: { chunkSizeWarningLimit: 4000 },
  },
  themeConfig: {
    nav: [
      { text: 'Guides', link: '/', activeMatch: '^/(guides/|$)' },
      { text: 'Commands', link: '/reference/commands', activeMatch: '^/reference/commands' },
      { text: 'Reference', link: '/reference/configuration', activeMatch: '^/reference/(?!commands)' },
    ],
    sidebar: sidebars(),
    outline: [2, 3],
    socialLinks: repository ? [{ icon: 'github', link: repository }] : undefined,
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: {
          searchOptions: {
            combineWith: 'AND',
            // Ranks the guides above the reference.
            boostDocument: (id: string) => (id.includes('/guides/') ? 2 : 1),
          },
        },
      },
    },
  },
});
