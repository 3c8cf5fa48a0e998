// Somebody leaves: the dialogs that end their access and hand their mail over, and that remove their account.
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {linesView, notifyFailure, scrollingView, showReport} from './account-report.js';
import {domainOf, isOwnAccount} from './account-views.js';
import {ask, part} from './api.js';
import {beginCommand, commandButton, word} from './command.js';
import {localTime} from './format.js';
import {inDomain} from './input.js';
import {cardView, factsView, href, pill} from './layout.js';
import {withTypedConfirmation} from './lifecycle.js';
import {t as accounts} from './texts/accounts.js';
import {t as common} from './texts/common.js';
import {t} from './texts/offboarding.js';

/** @typedef {import('./command.js').Command} Command */
/** @typedef {import('../parts/dialog.js').Values} Values */

const POLL_MILLIS = 700;

/** @type {Values} */
const DEFAULTS = {successor: '', mail: 'forward', share: 'true', aliases: 'true', lists: '', meetings: 'hand-over', ownMeetings: 'cancel', replySubject: '', replyText: ''};

/** The overview's card. The report outlasts the suspension, since it lists what is to be given back. */
export function offboardingCard(/** @type {Api.AccountSummary} */ {address, suspended}, /** @type {Api.HandoverReport} */ report) {
  const last = suspended && report.startedAt ? report : undefined;
  const actions = [
    report.startedAt ? html`<button @click=${() => showResult(address, report)}>${t('report')}</button>` : '',
    isOwnAccount(address) ? '' : commandButton(chooseOptions(address, last?.options ? valuesOf(last.options) : DEFAULTS)),
  ];
  return cardView({name: 'offboarding', title: t('title'), text: last ? '' : t('text'), actions}, last && factsView([
    [common('status'), last.state === 'running' ? pill(t('running'), 'warn') : last.failed ? pill(t('incomplete'), 'bad') : pill(common('done'), 'good')],
    [t('begun'), localTime(last.startedAt ?? '')],
    [t('successor'), last.options?.successor ?? common('none')],
  ]));
}

/** The dialog opens once it is known what goes with the account. */
export const removeButton = (/** @type {string} */ address) => html`<button class="wrong" title=${accounts('removeTitle', address)}
  @click=${() => ask(`GET /v1/accounts/${part(address)}/removal`).then((preview) => beginCommand(remove(address, preview)), notifyFailure)}>${accounts('removeAccount')}</button>`;

/** @returns {Command} */
function chooseOptions(/** @type {string} */ address, /** @type {Values} */ start) {
  const hasSuccessor = (/** @type {Values} */ values) => values.successor.trim() !== '';
  /** @type {import('../parts/dialog.js').Field[]} */
  const fields = [
    {name: 'successor', label: t('successor'), hint: t('successorHint', domainOf(address)), isOptional: true},
    {name: 'mail', label: t('newMail'), options: [['forward', t('mailForward')], ['copy', t('mailCopy')], ['keep', t('mailKeep')]], isShown: hasSuccessor},
    {name: 'share', label: t('shareOption'), type: 'checkbox', isShown: hasSuccessor},
    {name: 'aliases', label: t('aliasesOption'), type: 'checkbox', isShown: hasSuccessor},
    {name: 'lists', label: t('listsOption'), type: 'checkbox', isShown: (values) => hasSuccessor(values) && Boolean(values.aliases)},
    {name: 'meetings', label: t('meetings'), options: [['hand-over', t('meetingsHandOver')], ['cancel', t('meetingsCancel')], ['keep', t('meetingsKeep')]], isShown: hasSuccessor},
    {name: 'ownMeetings', label: t('meetings'), options: [['cancel', t('meetingsCancel')], ['keep', t('meetingsKeep')]], isShown: (values) => !hasSuccessor(values)},
    {name: 'replyText', label: t('replyText'), hint: t('replyHint'), type: 'area', isOptional: true},
    {name: 'replySubject', label: t('replySubject'), isOptional: true, isShown: (values) => values.replyText.trim() !== ''},
  ];
  return {
    title: t('offboardTitle', address),
    button: t('offboard'),
    confirm: t('preview'),
    text: t('text'),
    fields: fields.map((field) => ({...field, value: start[field.name]})),
    run: async (values) => {
      const preview = await ask(`POST /v1/accounts/${part(address)}/offboarding/preview`, optionsOf(address, values));
      beginCommand(confirm(address, values, preview));
    },
  };
}

/** @returns {Command} */
function confirm(/** @type {string} */ address, /** @type {Values} */ values, /** @type {Api.HandoverPreview} */ preview) {
  const options = optionsOf(address, values);
  return {
    title: t('offboardTitle', address),
    button: t('offboard'),
    text: t('undoText'),
    isDanger: true,
    body: () => html`<div class="account-report">${planView(preview)}
      <p>${state.isBusy ? html`<span role="status">${t('working')}</span>`
        : html`<button type="button" @click=${() => beginCommand(chooseOptions(address, values))}>${t('changeOptions')}</button>`}</p></div>`,
    line: () => commandLine(address, options),
    run: async () => {
      const {question} = state;
      let report = await ask(`PUT /v1/accounts/${part(address)}/offboarding`, options);
      while (report.state === 'running' && state.question === question) {
        await new Promise((resolve) => {
          setTimeout(resolve, POLL_MILLIS);
        });
        report = await ask(`GET /v1/accounts/${part(address)}/offboarding`);
      }
      if (state.question !== question) {
        return t('working');
      }
      showResult(address, report);
      return undefined;
    },
  };
}

/** @returns {Command} */
const remove = (/** @type {string} */ address, /** @type {Api.RemovalPreview} */ preview) => withTypedConfirmation(address, {
  title: accounts('removeTitle', address),
  button: accounts('removeAccount'),
  text: `${accounts('removeText')} ${isOwnAccount(address) ? accounts('ownWarning') : ''}`,
  fields: preview.keptFor.length ? [{name: 'keep', label: t('keepAddress', preview.keptFor.join(', ')), type: 'checkbox', value: 'true'}] : [],
  body: () => (preview.items.length ? html`<div class="account-report">${planView(preview)}<p class="soft">${t('removalText')} ${preview.keptFor.length ? t('keptWithAddress') : ''}</p>
    ${isOwnAccount(address) ? '' : html`<p><button type="button" @click=${() => beginCommand(chooseOptions(address, DEFAULTS))}>${t('handOverFirst')}</button></p>`}</div>` : ''),
  line: ({keep}) => `staffetta account remove ${word(address)}${preview.keptFor.length && !keep ? ' --drop-address' : ''}`,
  run: async ({keep}) => {
    if (preview.keptFor.length && !keep) {
      await ask(`DELETE /v1/forwards/${part(address)}`);
    }
    await ask(`DELETE /v1/accounts/${part(address)}`);
    location.replace(href('domains', domainOf(address), 'accounts'));
  },
});

const showResult = (/** @type {string} */ address, /** @type {Api.HandoverReport} */ report) => showReport(t('reportTitle', address), () => [
  html`<p class=${report.failed ? 'wrong' : ''}>${report.state === 'running' ? t('working') : report.failed ? t('failedCount', report.failed) : t('allDone')}</p>`,
  itemsView(report.items),
  report.omitted ? html`<p class="soft">${t('omitted', report.omitted)}</p>` : '',
]);

const planView = (/** @type {Api.HandoverPreview} */ {items, moreMeetings}) => [itemsView(items), moreMeetings ? html`<p class="soft">${t('moreMeetings')}</p>` : ''];

/** The items under the headings of their kinds, those with problems first. */
function itemsView(/** @type {Api.HandoverItem[]} */ items) {
  const groups = (/** @type {Api.HandoverItem[]} */ some, /** @type {string} */ style) => [...new Set(some.map(({kind}) => kind))].map((kind) =>
    html`<div class="changes ${style}"><strong>${t.or(kind)}</strong>${linesView(some.filter((item) => item.kind === kind).map(describe).filter(Boolean))}</div>`);
  return scrollingView(t('changes'), [groups(items.filter(({problem}) => problem), 'wrong'), groups(items.filter(({problem}) => !problem), '')]);
}

const describe = (/** @type {Api.HandoverItem} */ {subject, time, rooms, problem}) =>
  [subject, time && localTime(time), ...rooms, problem && t('notDone', problem)].filter(Boolean).join(' · ');

function optionsOf(/** @type {string} */ address, /** @type {Values} */ values) {
  const successor = values.successor.trim() ? inDomain(values.successor, domainOf(address)) : null;
  const replyText = values.replyText.trim() ? values.replyText : null;
  return {
    successor,
    forward: Boolean(successor) && values.mail !== 'keep',
    keepCopy: Boolean(successor) && values.mail === 'copy',
    share: Boolean(successor && values.share),
    aliases: successor && values.aliases ? Boolean(values.lists) || null : false,
    meetings: successor ? values.meetings : values.ownMeetings,
    replySubject: (replyText && values.replySubject) || null,
    replyText,
  };
}

/** @returns {Values} */
const valuesOf = (/** @type {Api.HandoverOptions} */ {successor, forward, keepCopy, share, aliases, meetings, replySubject, replyText}) => ({
  ...DEFAULTS,
  replySubject: replySubject ?? '',
  replyText: replyText ?? '',
  ...(successor
    ? {successor, mail: forward === false ? 'keep' : keepCopy ? 'copy' : 'forward', share: share === false ? '' : 'true', aliases: aliases === false ? '' : 'true', lists: aliases ? 'true' : '', meetings: meetings ?? DEFAULTS.meetings}
    : {ownMeetings: meetings ?? DEFAULTS.ownMeetings}),
});

const commandLine = (/** @type {string} */ address, /** @type {ReturnType<typeof optionsOf>} */ {successor, forward, keepCopy, share, aliases, meetings, replySubject, replyText}) => [
  `staffetta account offboard ${word(address)}`,
  ...(successor ? [`--successor ${word(successor)}`, !forward && '--no-forward', keepCopy && '--keep-copy', !share && '--no-share', aliases === false && '--no-aliases', aliases && '--all-lists'] : []),
  `--meetings ${meetings}`,
  replySubject && `--reply-subject ${word(replySubject)}`,
  replyText && `--reply ${word(replyText.replace(/\s+/g, ' '))}`,
].filter(Boolean).join(' ');
