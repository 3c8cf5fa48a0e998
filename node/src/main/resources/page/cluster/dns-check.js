import {change, state} from '../parts/state.js';
import {askPage, part} from './api.js';
import {route} from './layout.js';

/** @typedef {{domain: string, at: number, isRunning?: boolean, findings?: Api.DomainCheckFinding[], error?: string}} Check */

const TIMEOUT_MILLIS = 30_000;
const PAUSE_WHILE_INCOMPLETE_MILLIS = 20_000;
const PAUSE_MILLIS = 5 * 60_000;

/**
 * The live check of the domain that is open.
 * @returns {Check}
 */
export const dnsCheck = (/** @type {string} */ domain) => (state.dnsCheck?.domain === domain ? state.dnsCheck : {domain, at: 0});

export const isDnsComplete = (/** @type {string} */ domain) => dnsCheck(domain).findings?.every((each) => !each.needed || each.state === 'RIGHT') ?? false;

/** Starts a check in the background, unless there is a recent one. */
export function checkDnsIfDue(/** @type {string} */ domain) {
  const {at, isRunning} = dnsCheck(domain);
  if (!isRunning && Date.now() - at > (isDnsComplete(domain) ? PAUSE_MILLIS : PAUSE_WHILE_INCOMPLETE_MILLIS)) {
    checkDns(domain);
  }
}

// A command may have changed the records that the domain needs.
addEventListener('changed', () => {
  if (state.caller && route().tab === 'dns') {
    checkDns(route().subject);
  }
});

export async function checkDns(/** @type {string} */ domain) {
  change({dnsCheck: {...dnsCheck(domain), isRunning: true}});
  const result = await fetchFindings(domain, true).then((findings) => ({findings}), (failure) => ({error: failure.message}));
  if (state.dnsCheck.domain === domain) {
    change({dnsCheck: {domain, at: Date.now(), ...result}});
  }
}

/** @returns {Promise<Api.DomainCheckFinding[]>} */
export const fetchFindings = async (/** @type {string} */ domain, /** @type {boolean} */ isOwnOnly) =>
  (await askPage(`GET /v1/domains/${part(domain)}/check?own=${isOwnOnly}`, TIMEOUT_MILLIS)).body.findings;
