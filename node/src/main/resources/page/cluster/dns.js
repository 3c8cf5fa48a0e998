import {lineView} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {Refused, ask, askPage, part} from './api.js';
import {WORDS} from './command.js';

/** The overview checks this many domains; a check costs DNS queries and takes seconds. */
const SAMPLE_SIZE = 10;
const MAX_AGE_MILLIS = 10 * 60_000;
const CHECK_TIMEOUT_MILLIS = 30_000;

/**
 * @typedef {{name: string, what: string, state: string, needed: boolean, found: string[], write: string[], remark: string}} Finding
 * @typedef {{at: number, isRunning: boolean, findings?: Finding[], error?: string}} Check
 */

/** @returns {Map<string, Check>} */
const checks = () => state.dnsChecks ?? new Map();

const remember = (/** @type {string} */ domain, /** @type {Check} */ check) => change({dnsChecks: new Map(checks()).set(domain, check)});

async function check(/** @type {string} */ domain) {
  remember(domain, {...checks().get(domain), at: Date.now(), isRunning: true});
  try {
    const {body} = await askPage(`GET /v1/domains/${part(domain)}/check`, CHECK_TIMEOUT_MILLIS);
    remember(domain, {at: Date.now(), isRunning: false, findings: body.findings});
  } catch (failure) {
    remember(domain, {at: Date.now(), isRunning: false, error: failure instanceof Refused ? failure.message : String(failure)});
  }
}

/** Starts a check in the background, unless there is a recent one. */
export function checkIfDue(/** @type {string} */ domain) {
  if (Date.now() - (checks().get(domain)?.at ?? 0) > MAX_AGE_MILLIS) {
    check(domain);
  }
}

/** Keeps the checks of the caller's first domains fresh. Never waits, since a cluster without a quorum lists none. */
export function checkSample() {
  if (!state.isSampling) {
    change({isSampling: true});
    askPage(`GET /v1/domains?limit=${SAMPLE_SIZE}`)
      .then(({body, next}) => {
        change({dnsSample: {domains: body, isAll: !next}});
        body.forEach(checkIfDue);
      }, () => {})
      .finally(() => change({isSampling: false}));
  }
}

/** Drops the result of a removed domain. */
export function forgetCheck(/** @type {string} */ domain) {
  change({dnsChecks: new Map([...checks()].filter(([name]) => name !== domain))});
}

const affectsMail = (/** @type {Finding} */ finding) => finding.needed && ['MISSING', 'WRONG'].includes(finding.state);

/** TXT records are known by what they hold. */
function purpose(/** @type {Finding} */ {what, name, write}) {
  const label = name.startsWith('_dmarc.') ? 'DMARC' : name.includes('_domainkey.') ? 'DKIM' : write.some((line) => line.includes('v=spf1')) ? 'SPF' : '';
  return (what === 'TXT' && label) || what;
}

const isVerified = (/** @type {string} */ domain) => checks().get(domain)?.findings?.every((each) => !each.needed || each.state === 'RIGHT') ?? false;

/** Whether every domain of the caller is known to have the records that it needs. */
export const isDnsVerified = () => Boolean(state.dnsSample?.isAll && state.dnsSample.domains.every(isVerified));

/** The checked domains whose mail suffers, with the findings that say why. */
export const dnsProblems = () =>
  [...checks()].map(([domain, {findings = []}]) => ({domain, findings: findings.filter(affectsMail)})).filter((each) => each.findings.length);

/** The problems that the checks found, and how far the checks go. */
export function dnsSummaryView() {
  const problems = dnsProblems();
  const sentence = (/** @type {Finding} */ each) => `${purpose(each)} ${each.name} is ${each.state.toLowerCase()}`;
  return html`
    ${problems.length ? html`<ul class="troubles dns">${problems.map(({domain, findings}) =>
      html`<li><a href="#/domains/${part(domain)}">${domain}</a>: ${[...new Set(findings.map(sentence))].join('; ')}</li>`)}</ul>` : ''}
    ${state.dnsSample?.isAll === false ? html`<p class="soft small">DNS is checked here for the first ${SAMPLE_SIZE} domains and for those that you open.</p>`
      : problems.length || isDnsVerified() ? '' : html`<p class="soft small">The domains’ DNS records are not verified yet.</p>`}`;
}

export const loadRecords = (/** @type {string} */ domain) => ask(`GET /v1/domains/${part(domain)}/records`);

/** As in a zone file: TXT data is quoted, in strings of at most 255 characters (RFC 1035 3.3). */
export function zoneLine(/** @type {{name: string, type: string}} */ {name, type}, /** @type {string} */ data) {
  const strings = (data.match(/.{1,255}/g) ?? []).map((each) => `"${each.replace(/["\\]/g, '\\$&')}"`);
  return `${name}. IN ${type} ${type === 'TXT' ? strings.join(' ') : data}`;
}

const findingView = (/** @type {Finding} */ finding) => html`<tr>
  <td><span class="pill ${finding.state === 'RIGHT' ? 'good' : affectsMail(finding) ? 'bad' : ''}">${finding.state === 'RIGHT' ? 'ok' : finding.state.toLowerCase()}</span></td>
  <td>${finding.what}</td><td>${finding.name}</td>
  <td>${finding.needed ? '' : 'Optional. '}${finding.remark}${finding.state === 'WRONG' && finding.found.length ? ` Found: ${finding.found.join(', ')}` : ''}</td></tr>`;

/** A domain's check, and the records that it should have. */
export function dnsView(/** @type {string} */ domain, /** @type {any} */ zone) {
  const result = checks().get(domain);
  return html`
    <section class="card key check">
      <div class="line"><h2 class="grow">DNS check</h2>
        <button ?disabled=${result?.isRunning} @click=${() => check(domain)}>${result?.isRunning ? 'Checking…' : 'Check again'}</button></div>
      ${result?.error ? html`<p class="wrong">${result.error}</p>` : ''}
      ${result?.findings ? html`<div class="scrolls"><table><thead><tr><th>Result</th><th>What</th><th>Name</th><th>Remark</th></tr></thead>
        <tbody>${result.findings.map(findingView)}</tbody></table></div>` : ''}
    </section>
    <section class="card key records"><h2>DNS records</h2>
      ${zone.records.map((/** @type {any} */ set) => html`<p class="soft small">${set.needed ? 'Required' : 'Optional'}: ${set.why}</p>
        ${set.data.map((/** @type {string} */ data) => lineView(zoneLine(set, data), WORDS))}`)}
    </section>`;
}
