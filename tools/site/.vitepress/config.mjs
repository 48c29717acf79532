/** The site's navigation and appearance. `../build.mjs` prepares the pages. */
import { readFileSync } from 'node:fs';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { repositoryMarkdown } from './markdown.mjs';

const base = (process.env.SITE_BASE ?? '').replace(/\/?$/, '/');
const repository = process.env.SITE_REPOSITORY;
const source = new URL('../source/', import.meta.url);
const read = (path) => readFileSync(new URL(path, source), 'utf8');

/** The links with which the list items of a page begin. */
const itemsIn = (markdown, folder) =>
  [...markdown.matchAll(/^- \[(.+?)\]\((.+?)\.md\)/gm)].map(([, text, path]) => ({
    text: text.replaceAll('`', ''),
    link: new URL(path, `file:///${folder}/`).pathname,
  }));

/** The sidebar is the index of the documentation, so there is only one list of pages to maintain. */
const guides = read('docs/README.md')
  .split(/^## /m)
  .slice(1)
  .map((section, index) => ({
    text: section.split('\n')[0],
    items: itemsIn(section, 'docs'),
    collapsed: index > 2,
  }))
  .filter(({ items }) => items.length > 0);

export default defineConfig({
  title: 'skerry',
  description: 'A deterministic simulator for distributed systems, in TypeScript.',
  lang: 'en-GB',
  base,
  srcDir: 'source',
  outDir: 'dist',
  head: [['link', { rel: 'icon', href: `${base}logo.svg` }]],
  markdown: {
    // Links in the pages use the anchors that GitHub gives to headings.
    anchor: { slugify: slug },
    // Braces in the pages are text.
    attrs: { disable: true },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    languageAlias: { crontab: 'shellscript' },
    config: (markdown) => markdown.use(repositoryMarkdown, { base, repository, source }),
  },
  // The search index is one large file, which loads when the search is opened.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    logo: { src: '/logo.svg', alt: '' },
    nav: [
      { text: 'Guides', link: '/docs/README', activeMatch: '^/(web/|docs/(guides|protocols|README))' },
      {
        text: 'Reference',
        items: [
          { text: 'Scenario files', link: '/docs/reference/scenarios' },
          { text: 'Host and Protocol', link: '/docs/reference/host' },
          { text: 'Contracts', link: '/docs/reference/contracts' },
          { text: 'Command line', link: '/commands' },
          { text: 'TypeScript API', link: '/docs/api/README' },
        ],
      },
      { text: 'Course', link: '/course/', target: '_self' },
      { text: 'Playground', link: '/playground' },
      { text: 'Reports', link: '/sample-reports' },
    ],
    sidebar: {
      '/docs/api/': [{ text: 'TypeScript API', items: itemsIn(read('docs/api/README.md'), 'docs/api') }],
      '/': guides,
    },
    aside: false,
    socialLinks: repository ? [{ icon: 'github', link: repository }] : [],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        // The thousands of entries of the API would otherwise crowd out the guides.
        miniSearch: { searchOptions: { boostDocument: (id) => (id.includes('/api/') ? 0.3 : 1) } },
      },
    },
    footer: { message: 'Released under the MIT licence.' },
  },
});
