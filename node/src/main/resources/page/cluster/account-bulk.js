// Commands for several accounts. Each account gets its own request, so each is authorized and audited as usual.
import {html} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {createLink} from './account-password.js';
import {quotaBody, quotaFields} from './account-quota.js';
import {linesView, saveCsv, scrollingView, showReport} from './account-report.js';
import {setSelected} from './account-selection.js';
import {isOwnAccount} from './account-views.js';
import {ask, part} from './api.js';
import {resumeOne} from './handover.js';
import {INBOUND_FIELD, suspendAccount, withTypedConfirmation} from './lifecycle.js';
import {t} from './texts/accounts.js';
import {t as common} from './texts/common.js';
import {t as offboarding} from './texts/offboarding.js';
import {t as passwords} from './texts/password.js';

/** @typedef {import('./command.js').Command} Command */

/** @typedef {{count: number, done: Map<string, any>, failures: string[]}} Outcome `done` has the responses by address */

const PARALLEL_REQUESTS = 16;

export const progressView = () => (state.isBusy && state.bulkProgress ? html`<p role="status">${state.bulkProgress}</p>` : '');

/**
 * Stops early if the dialog is closed.
 * @param {string[]} addresses
 * @param {(address: string) => Promise<unknown>} request
 * @returns {Promise<Outcome>}
 */
export async function forEachAccount(addresses, request) {
  const {question} = state;
  const pending = addresses.values();
  const done = new Map();
  const failures = /** @type {string[]} */ ([]);
  await Promise.all(Array.from({length: PARALLEL_REQUESTS}, async () => {
    for (const address of pending) {
      if (state.question !== question) {
        return;
      }
      await request(address).then((response) => done.set(address, response), (failure) => failures.push(`${address}: ${failure.message}`));
      change({bulkProgress: t('doneOf', done.size, addresses.length)});
    }
  }));
  change({bulkProgress: ''});
  return {count: addresses.length, done, failures};
}

export const failuresView = (/** @type {string[]} */ failures) => (failures.length ? scrollingView(t('problems'), html`<div class="wrong">${linesView(failures)}</div>`) : '');

/** The button that saves the links of forEachAccount(addresses, createLink). */
export function linksView(/** @type {Outcome} */ {done}) {
  // The apostrophe keeps a spreadsheet from running an address as a formula.
  const rows = () => [...done].map(([address, {url, expires}]) => `${address.replace(/^[=+-]/, "'$&")},${url},${expires}\r\n`).sort().join('');
  return done.size ? html`<p>${t('linksText')}</p>
    <p><button type="button" @click=${() => saveCsv('password-links.csv', `address,link,expires\r\n${rows()}`)}>${icon('download')}${t('downloadLinks', done.size)}</button></p>` : '';
}

/** Accounts that failed stay selected, for another attempt. */
function report(/** @type {Outcome} */ outcome, /** @type {unknown} */ more = '') {
  const summary = t('doneOf', outcome.done.size, outcome.count);
  setSelected([...outcome.done.keys()], false);
  if (outcome.failures.length || more) {
    showReport(summary, () => [more, failuresView(outcome.failures)]);
  }
  return summary;
}

/** Administrators who lock themselves out could not finish the others. */
const unlessOwn = (/** @type {(address: string) => Promise<unknown>} */ request) => (/** @type {string} */ address) =>
  isOwnAccount(address) ? Promise.reject(new Error(t('ownSkipped'))) : request(address);

/** @returns {Command[]} */
export function bulkCommands(/** @type {string[]} */ addresses) {
  const names = scrollingView(common('accounts'), html`<bdi>${addresses.join(', ')}</bdi>`);
  const named = (/** @type {string} */ button) => ({button, title: t('bulkTitle', button, addresses.length), body: () => [html`<div class="small account-report">${names}</div>`, progressView()]});
  const run = async (/** @type {(address: string) => Promise<unknown>} */ request) => report(await forEachAccount(addresses, request));
  return [
    {...named(t('passwordLinks')), text: passwords('resetText'), run: () => forEachAccount(addresses, createLink).then((outcome) => report(outcome, linksView(outcome)))},
    {
      ...named(t('changeQuota')),
      fields: quotaFields(null),
      run: async (values) => {
        const body = quotaBody(values);
        return run((address) => ask(`PUT /v1/accounts/${part(address)}/quota`, body));
      },
    },
    {...named(t('suspend')), text: t('suspendText'), isDanger: true, fields: [INBOUND_FIELD], run: (values) => run(unlessOwn((address) => suspendAccount(address).run(values)))},
    {
      ...named(t('resume')),
      fields: [{name: 'handover', label: offboarding('endHandovers'), type: 'checkbox', value: 'true'}],
      run: ({handover}) => run((address) => resumeOne(address, Boolean(handover))),
    },
    withTypedConfirmation(String(addresses.length), {
      ...named(common('remove')),
      text: `${t('removeText')} ${offboarding('bulkRemovalText')}`,
      run: () => run(unlessOwn((address) => ask(`DELETE /v1/accounts/${part(address)}`))),
    }),
  ];
}
