import {html, nothing} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {t} from './texts/common.js';

/** The parts of a URL such as #/domains/example.com/dns; a missing one is empty. */
export function route() {
  const [section = '', subject = '', tab = ''] = location.hash.split('/').slice(1).map(decoded);
  return {section, subject, tab};
}

/** The URL of a page, from the parts that route() returns. */
export const href = (/** @type {string[]} */ ...parts) => `#/${parts.filter(Boolean).map(encodeURIComponent).join('/')}`;

export const isDomainTab = () => route().section === 'domains' && route().subject !== '';

/** A page's heading and buttons. In a domain's tab the heading ranks below the domain's name. */
export const pageHead = (/** @type {unknown} */ title, /** @type {unknown[]} */ ...actions) =>
  html`<section class="head line">${isDomainTab() ? html`<h2 class="grow">${title}</h2>` : html`<h1 class="grow">${title}</h1>`}${actions}</section>`;

/** The link above a heading to the list that the page belongs to. */
export const backLink = (/** @type {string} */ url, /** @type {string} */ label) => html`<a class="back" href=${url}>${icon('back')}<bdi>${label}</bdi></a>`;

/**
 * The key of the tab that the URL names, or else the first.
 * @param {{key: string}[]} tabs
 */
export const currentTab = (tabs) => (tabs.find(({key}) => key === route().tab) ?? tabs[0]).key;

/** Links to the tabs of the domain or account in the URL. */
export const tabsView = (/** @type {{key: string, label: string}[]} */ tabs) => html`<nav class="tabs" aria-label=${route().subject}>${tabs.map(({key, label}) =>
  html`<a href=${href(route().section, route().subject, key)} aria-current=${key === currentTab(tabs) ? 'page' : nothing}>${label}</a>`)}</nav>`;

/**
 * @param {{title: unknown, text?: unknown, actions?: unknown, name?: string}} card `name` is a CSS class
 * @param {unknown[]} content
 */
export const cardView = ({title, text, actions, name = ''}, ...content) => html`<section class="card key ${name}">
  <div class="line"><h2 class="grow">${title}</h2>${actions}</div>${text ? html`<p class="soft">${text}</p>` : ''}${content}</section>`;

/** Pairs of a label and its value. */
export const factsView = (/** @type {unknown[][]} */ facts) => html`<dl>${facts.map(([label, value]) => html`<dt>${label}</dt><dd><bdi>${value}</bdi></dd>`)}</dl>`;

export const pill = (/** @type {unknown} */ text, /** @type {'' | 'good' | 'warn' | 'bad'} */ kind = '') => html`<span class="pill ${kind}">${text}</span>`;

export const emptyView = (/** @type {string} */ text) => html`<p class="soft empty">${text}</p>`;

export const loadingView = () => (state.problem ? '' : html`<p class="soft empty loading">${t('loading')}</p>`);

export function copyButton(/** @type {string} */ text) {
  const isCopied = state.copied === text;
  const title = t(isCopied ? 'copied' : 'copy');
  return html`<button type="button" class="plain only-icon" title=${title} aria-label=${title}
    @click=${() => navigator.clipboard.writeText(text).then(() => change({copied: text}))}>${icon(isCopied ? 'check' : 'copy')}</button>`;
}

/** A value to paste elsewhere, with its copy button. */
export const copyView = (/** @type {string} */ text) => html`<span class="copyable"><code>${text}</code>${copyButton(text)}</span>`;

/** An address that a table keeps on one line if it can, and otherwise breaks at its @. */
export const addressView = (/** @type {string} */ address) =>
  html`<bdi class="address" dir="ltr">${address.split(/(?=@)/).map((piece, index) => (index ? html`<wbr>${piece}` : piece))}</bdi>`;

export const addressesView = (/** @type {string[]} */ addresses) => addresses.map((each, index) => [index ? ', ' : '', addressView(each)]);

/** A value with a smaller line below it. */
export const withNote = (/** @type {unknown} */ content, /** @type {unknown} */ note) =>
  html`<bdi>${content}</bdi>${note ? html`<br><small class="soft"><bdi>${note}</bdi></small>` : ''}`;

/** A row of large figures, from pairs of a label and its value. */
export const totalsView = (/** @type {unknown[][]} */ totals) => html`<div class="cards totals">${totals.map(([label, value]) =>
  html`<section class="card"><p class="soft">${label}</p><p class="number"><bdi>${value}</bdi></p></section>`)}</div>`;
