// What the table of accounts and an account's page both show.
import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {pill} from './layout.js';
import {t} from './texts/accounts.js';
import {t as common} from './texts/common.js';
import {locale} from './translation.js';

const HUES = 6;
const NEARLY_FULL = 0.9;

export const domainOf = (/** @type {string} */ address) => address.slice(address.lastIndexOf('@') + 1);

export const isOwnAccount = (/** @type {string} */ address) => state.caller.name === address;

/** The server records only the day in UTC, which a time zone must not shift. */
export const dayOrNever = (/** @type {string | null} */ day) => (day ? new Date(day).toLocaleDateString(locale, {dateStyle: 'medium', timeZone: 'UTC'}) : common('never'));

/** The content of an element of the class `person`. */
export function personView(/** @type {Api.AccountSummary} */ {name, address}) {
  const initials = (name || address).split(' ').flatMap((each) => each.match(/[\p{L}\p{N}]/u) ?? []).slice(0, 2).join('').toUpperCase();
  const hue = [...address].reduce((sum, character) => sum + character.charCodeAt(0), 0) % HUES;
  return html`<span class="avatar hue-${hue}" aria-hidden="true" dir="auto">${initials}</span>
    <span><strong><bdi>${name || address}</bdi></strong>${name ? html`<small><bdi>${address}</bdi></small>` : ''}</span>`;
}

export function storageView(/** @type {Api.AccountSummary} */ {usedBytes, quotaBytes}) {
  const fraction = quotaBytes ? Math.min(1, usedBytes / quotaBytes) : 0;
  return html`<span class="storage" dir=${document.dir}>${quotaBytes ? t('usedOf', bytes(usedBytes), bytes(quotaBytes)) : t('usedUnlimited', bytes(usedBytes))}
    <svg aria-hidden="true" class=${fraction >= NEARLY_FULL ? 'nearly-full' : ''}><rect height="100%" width="${100 * fraction}%"></rect></svg></span>`;
}

export const marksView = (/** @type {Api.AccountSummary} */ {suspended, held, twoFactor}, isDomainSuspended = false) => html`<span class="marks">
  ${suspended ? pill(t('suspended'), 'bad') : isDomainSuspended ? pill(t('domainSuspended'), 'bad') : pill(t('active'))}
  ${held ? pill(t('held'), 'warn') : ''}${twoFactor ? pill(t('twoFactor'), 'good') : ''}</span>`;
