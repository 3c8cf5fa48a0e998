// The aliases and lists in an account's domain that have it as a direct member.
import {html} from '../parts/html.js';
import {domainOf} from './account-views.js';
import {part} from './api.js';
import {cardView, href} from './layout.js';
import {askRarely} from './page-data.js';
import {t} from './texts/account-page.js';
import {t as aliases} from './texts/aliases.js';
import {t as common} from './texts/common.js';

/** @typedef {{addresses: string[], isPartial: boolean}} Memberships */

const MAX_ALIASES = 1000;
const MAX_AGE_MILLIS = 300_000;

/** @returns {Promise<Memberships>} */
export async function fetchMemberships(/** @type {string} */ address) {
  const all = await askRarely(`GET /v1/aliases?domain=${part(domainOf(address))}&limit=${MAX_ALIASES}`, MAX_AGE_MILLIS);
  const isAccount = (/** @type {string} */ target) => [target, target.replace(/\+[^@]*@/, '@')].some((each) => each.toLowerCase() === address.toLowerCase());
  return {addresses: all.filter(({targets}) => targets.some(isAccount)).map((alias) => alias.address), isPartial: all.length === MAX_ALIASES};
}

export const membershipsCard = (/** @type {string} */ domain, /** @type {Memberships} */ {addresses, isPartial}) => cardView(
  {name: 'memberships', title: aliases('title'), text: t('memberOf', domain), actions: html`<a href=${href('domains', domain, 'aliases')}>${t('show')}</a>`},
  html`<p class="account-report"><bdi>${addresses.join(', ') || common('none')}</bdi></p>`,
  isPartial ? html`<p class="soft small">${t('firstAliases', MAX_ALIASES)}</p>` : '');
