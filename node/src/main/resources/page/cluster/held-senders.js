import {html, repeat} from '../parts/html.js';
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, selected, shownDomain, word} from './command.js';
import {enteredTime, localTime} from './format.js';
import {inDomain} from './input.js';
import {list, loadList, pagerView, withQuery} from './paging.js';
import {secureAccount} from './secure-account.js';
import {plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/deliverability.js';

/** @typedef {import('./command.js').Command} Command */

const MAX_SHOWN_RECIPIENTS = 3;

const needsOperator = (/** @type {Api.HoldInfo} */ hold) => hold.isDomain || hold.by === 'operator';

const isDomainHeld = (/** @type {string} */ domain) =>
  (list('holds').items ?? []).some((/** @type {Api.HoldInfo} */ hold) => hold.isDomain && hold.domain === domain && hold.status === 'held');

export const loadHeldSenders = () => loadList('holds', withQuery('GET /v1/holds', {domain: selected()}), 'holds');

export function heldSendersView() {
  const holds = list('holds').items ?? [];
  return html`
    ${holds.length ? html`<section class="card holds"><h2>${t('holds')}</h2>${repeat(holds, (hold) => hold.id, holdView)}</section>` : ''}
    ${pagerView('holds', t('noHolds'))}`;
}

function holdView(/** @type {Api.HoldInfo} */ hold) {
  if (hold.status === 'clear') {
    return html`<article><p class="line"><span class="pill good">${t('released')}</span>
      <b><bdi>${hold.sender}</bdi></b><span class="soft small">${t('updating')}</span></p></article>`;
  }
  const isHeld = hold.status === 'held';
  const mail = state.heldMail;
  const showsSamples = mail?.hold.id === hold.id;
  const commands = [...(hold.isDomain ? [] : [secureAccount(hold.sender)]), ...(isHeld ? [discard(hold), release(hold)] : [holdSender(hold), dismiss(hold)])];
  return html`<article>
    <p class="line"><span class="pill ${isHeld ? 'bad' : ''}">${t.or(hold.status)}</span>
      <b><bdi>${hold.sender}</bdi>${hold.isDomain ? ` (${t('wholeDomain')})` : ''}</b>
      <span class="soft small">${t.or(`by.${hold.by}`, hold.by)}${hold.since ? `, ${localTime(hold.since)}` : ''}${hold.pending ? `; ${t('updating')}` : ''}</span></p>
    <p><bdi>${hold.reason}</bdi></p>
    ${needsOperator(hold) && !state.caller.operator ? html`<p class="soft">${t('operatorOnly')}</p>` : ''}
    ${state.caller.readOnly ? '' : html`<div class="line"><button @click=${() => (showsSamples ? change({heldMail: null}) : loadSamples(hold))}>${t(showsSamples ? 'hideSamples' : 'showSamples')}</button>
      ${commands.map((command) => commandButton(command))}</div>`}
    ${mail && showsSamples ? samplesView(mail) : ''}
  </article>`;
}

/** Only on request, since it reads all queues and is recorded in the audit log. */
function loadSamples(/** @type {Api.HoldInfo} */ hold) {
  ask(`GET /v1/holds/${part(hold.id)}`).then((heldMail) => change({heldMail}), (failure) => notify(failure.message));
}

function samplesView(/** @type {Api.HeldMail} */ mail) {
  return html`
    <p class="soft" role="status">${t('queued', mail.messages, mail.recipients)} ${mail.silent ? t('maybeMore') : ''}</p>
    ${plainTable('samples', [t('subject'), common('to'), common('from'), common('time')], mail.samples.map(sampleRow))}`;
}

function sampleRow(/** @type {Api.HeldSample} */ {subject, recipients, sender, accepted}) {
  const more = recipients.length - MAX_SHOWN_RECIPIENTS;
  return [subject || '–', recipients.slice(0, MAX_SHOWN_RECIPIENTS).join(', ') + (more > 0 ? ` +${more}` : ''), sender || '<>', localTime(accepted)];
}

const hideSamples = () => change({heldMail: null});

/** @returns {Command} */
const release = (/** @type {Api.HoldInfo} */ hold) => ({
  title: t('releaseName', hold.sender),
  button: t('release'),
  text: !hold.isDomain && isDomainHeld(hold.domain) ? t('domainHeld', hold.domain) : t('releaseText'),
  isForOperators: needsOperator(hold),
  line: () => `staffetta held release ${word(hold.sender)}`,
  run: () => ask(`POST /v1/holds/${part(hold.id)}/release`).then(hideSamples),
});

/** @returns {Command} */
const dismiss = (/** @type {Api.HoldInfo} */ hold) => ({...release(hold), title: t('dismissName', hold.sender), button: t('dismiss'), text: ''});

/** @returns {Command} */
const discard = (/** @type {Api.HoldInfo} */ hold) => ({
  title: t('discardName', hold.sender),
  button: t('discard'),
  text: t('discardText'),
  isDanger: true,
  isForOperators: hold.isDomain,
  fields: [
    {name: 'since', label: common('since'), type: 'datetime-local', hint: common('emptyForAll'), isOptional: true},
    {name: 'until', label: common('until'), type: 'datetime-local', isOptional: true},
    {name: 'forwarded', label: t('includeForwarded'), type: 'checkbox'},
    ...shownSamples(hold).map(({id, subject, recipients}) => ({name: id, label: t('keep', subject, recipients[0]), type: 'checkbox'})),
  ],
  line: (values) => {
    const {since, until, includeForwarded, keep} = discardRequest(hold, values);
    return [`staffetta held discard ${word(hold.sender)}`, since && `--since ${since}`, until && `--until ${until}`, includeForwarded && '--include-forwarded',
      keep.length && `--keep ${keep.join(',')}`].filter(Boolean).join(' ');
  },
  run: (values) => ask(`POST /v1/holds/${part(hold.id)}/discard`, discardRequest(hold, values)).then(hideSamples),
});

/** @returns {Api.HeldSample[]} */
const shownSamples = (/** @type {Api.HoldInfo} */ hold) => (state.heldMail?.hold.id === hold.id ? state.heldMail.samples : []);

const discardRequest = (/** @type {Api.HoldInfo} */ hold, /** @type {Record<string, string>} */ values) => ({
  since: enteredTime(values.since) || null,
  until: enteredTime(values.until) || null,
  includeForwarded: Boolean(values.forwarded),
  keep: shownSamples(hold).map(({id}) => id).filter((id) => values[id]),
});

/** Only operators can hold a domain, and its name has a dot. */
const typedSender = (/** @type {string} */ text) => inDomain(text, state.caller.operator && text.includes('.') ? '' : shownDomain());

/**
 * Holds a warned sender, or one that the dialog asks for.
 * @returns {Command}
 */
export const holdSender = (/** @type {Api.HoldInfo | undefined} */ warned = undefined) => ({
  title: warned?.sender ?? t('holdSender'),
  button: t(warned ? 'hold' : 'holdSender'),
  confirm: t('hold'),
  text: t('holdText'),
  isForOperators: warned?.isDomain,
  fields: [
    {name: 'sender', label: common(state.caller.operator ? 'accountOrDomain' : 'account'), value: warned?.sender, isShown: () => !warned},
    {name: 'reason', label: t('reason'), value: warned?.reason, hint: t('reasonHint')},
  ],
  line: ({sender, reason}) => `staffetta held add ${word(typedSender(sender) || 'SENDER')} --reason ${word(reason)}`,
  run: ({sender, reason}) => ask(`POST /v1/holds/${part(warned?.id ?? typedSender(sender))}`, {reason}).then(hideSamples),
});
