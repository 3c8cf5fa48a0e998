// The account's scripts on the server (RFC 9661), of which one counts at most.
import {change, state} from '../../parts/state.js';
import {loadAccountStatus} from '../account-status.js';
import {Refused, SIEVE, ask, call, capability, downloadPath, set, upload} from '../jmap.js';
import {reach} from '../reach.js';
import {rulesOf, written} from './script.js';

/** @typedef {import('./script.js').Rule} Rule */

/**
 * @typedef {{id: string, name: string | null, blobId: string, isActive: boolean}} Script
 *
 * @typedef {object} Filters
 * @property {string} standing of all scripts, by which the server knows whether somebody else has changed them
 * @property {Script[]} others that do not count
 * @property {Script=} script the one that counts
 * @property {string} text of it
 * @property {Rule[] | null} rules that it was written for; null: it is somebody's own
 */

export const hasFilters = () => Boolean(capability(SIEVE));

export async function loadFilters() {
  loadAccountStatus();
  const [{list, state: standing}] = await call(['SieveScript/get', {ids: null}]);
  /** @type {Script | undefined} */
  const script = list.find((/** @type {Script} */ each) => each.isActive);
  const text = script ? await (await reach(downloadPath({blobId: script.blobId, type: 'application/sieve', name: 'script'}))).text() : '';
  const others = list.filter((/** @type {Script} */ each) => each !== script);
  change({filters: {standing, others, script, text, rules: script ? rulesOf(text) : []}});
}

/** A name that no script has yet. */
function freeName(/** @type {string} */ name) {
  const taken = new Set(state.filters.others.map((/** @type {Script} */ each) => each.name));
  let free = name;
  for (let number = 2; taken.has(free); number++) {
    free = `${name} ${number}`;
  }
  return free;
}

/** Has a text count as the account's script: in place of the one that counts now, or beside it, so that that one is kept. */
export async function saveScript(/** @type {string} */ text, /** @type {string} */ name, isBeside = false) {
  const {script, standing} = state.filters;
  const {blobId} = await upload(new Blob([text], {type: 'application/sieve'}), () => {});
  await set('SieveScript', {
    ifInState: standing,
    ...(script && !isBeside ? {update: {[script.id]: {blobId}}} : {create: {new: {name: freeName(name), blobId}}, onSuccessActivateScript: '#new'}),
  });
  await loadFilters();
}

export const saveRules = (/** @type {Rule[]} */ rules, /** @type {string} */ name, isBeside = false) => saveScript(written(rules), name, isBeside);

/** Has another one count, or none. */
export async function use(/** @type {Script | null} */ script) {
  await set('SieveScript', script ? {onSuccessActivateScript: script.id} : {onSuccessDeactivateScript: true});
  await loadFilters();
}

/** What the server says of a text that is no script, and at which line; null: it is one. */
export async function faultOf(/** @type {string} */ text) {
  const {blobId} = await upload(new Blob([text], {type: 'application/sieve'}), () => {});
  const [{error}] = await ask(['SieveScript/validate', {blobId}]);
  return error ? faultIn(new Refused(error.type, error.description)) : null;
}

/** Where a refusal says that the fault is. @returns {{line: number, text: string}} 0: it says nothing of lines */
export function faultIn(/** @type {Error} */ {message}) {
  const [all, line] = /^line (\d+)(?:, (?:column|character) \d+)?:? */i.exec(message) ?? [''];
  return {line: Number(line ?? 0), text: message.slice(all.length)};
}
