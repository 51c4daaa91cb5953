// The built-in reporters. They import their renderers on first use, because most commands and all worker threads load
// this file without reporting anything.

import type { Reporter } from '../src/search/campaign/record.js';

const html: Reporter = {
  name: 'html',
  summary: 'a self-contained page with diagrams and a timeline (index.html)',
  async onRun(_run, { write, withDetails }) {
    const { diagramEvents } = await import('./diagram/scene.js');
    const { renderReport } = await import('./html/run/page.js');
    write('index.html', renderReport(await withDetails(diagramEvents)));
  },
  async onCampaign(campaign, { write }) {
    const { renderCampaignPage } = await import('./html/campaign/page.js');
    write('index.html', renderCampaignPage(campaign));
  },
};

const junit: Reporter = {
  name: 'junit',
  summary: 'test results for CI systems (junit.xml)',
  onRun: async (run, { write }) => write('junit.xml', (await import('./junit.js')).renderRunJunit(run)),
  onCampaign: async (campaign, { write }) =>
    write('junit.xml', (await import('./junit.js')).renderJunit(campaign)),
};

const markdown: Reporter = {
  name: 'markdown',
  summary: 'a summary for pull requests and job pages (summary.md)',
  onRun: async (run, { write }) =>
    write('summary.md', (await import('./markdown.js')).renderRunMarkdown(run)),
  onCampaign: async (campaign, { write }) =>
    write('summary.md', (await import('./markdown.js')).renderMarkdown(campaign)),
};

/** The reporters that run by default. */
export const reporters: readonly Reporter[] = [html, junit, markdown];
