import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask} from './api.js';
import {cardView, pageHead, pill, withNote} from './layout.js';
import {plainTable} from './table.js';
import {t} from './texts/apply.js';
import {t as common} from './texts/common.js';

/** @typedef {{text: string, prunes: boolean, result?: Api.ApplyResult, error?: string, isBusy?: boolean}} Draft */

const MAX_SHOWN_CHANGES = 1000;

/** @returns {Draft} */
const draft = () => state.applyDraft ?? {text: '', prunes: false};

/** Any edit discards the preview, so that only what was previewed can be applied. */
const update = (/** @type {Partial<Draft>} */ changes) => change({applyDraft: {text: draft().text, prunes: draft().prunes, ...changes}});

/** Applies a file of declared domains, accounts and aliases, after a preview. */
export function applyView() {
  const {text, prunes, result, error, isBusy} = draft();
  return html`
    ${pageHead(common('apply'))}
    <fieldset class="card key" ?disabled=${isBusy}>
      <label>${t('file')}<input type="file" @change=${pickFile}></label>
      <label>${t('content')}<textarea name="declaration" rows="12" dir="ltr" spellcheck="false" .value=${text}
        @input=${(/** @type {{target: HTMLTextAreaElement}} */ {target}) => update({text: target.value})}></textarea></label>
      <label class="check"><input type="checkbox" .checked=${prunes} @change=${() => update({prunes: !prunes})}>${t('prune')}</label>
      <div class="line"><button ?disabled=${!text} @click=${() => send(true)}>${t('preview')}</button>
        <button class="first ${prunes ? 'danger' : ''}" ?disabled=${!(result?.dryRun && result.changes.length)} @click=${() => send(false)}>${t('apply')}</button></div>
    </fieldset>
    ${error ? html`<p class="card wrong lines" role="alert">${error}</p>` : ''}
    ${result ? resultView(result) : ''}`;
}

async function pickFile(/** @type {{target: HTMLInputElement}} */ {target}) {
  update({text: (await target.files?.[0]?.text()) ?? ''});
}

async function send(/** @type {boolean} */ isDryRun) {
  update({isBusy: true});
  update(await ask(`POST /v1/apply?dry-run=${isDryRun}&prune=${draft().prunes}`, draft().text).then((result) => ({result}), (failure) => ({error: failure.message})));
}

function resultView(/** @type {Api.ApplyResult} */ {dryRun, changes, errors}) {
  const removalsFirst = changes.toSorted((a, b) => Number(b.action === 'remove') - Number(a.action === 'remove'));
  return cardView({title: t(dryRun ? 'planned' : 'applied', changes.length), text: changes.length > MAX_SHOWN_CHANGES ? t('truncated', MAX_SHOWN_CHANGES) : ''},
    errors.map((each) => html`<p class="wrong" role="alert"><bdi>${each.change.name}: ${each.error}</bdi></p>`),
    plainTable('changes', [t('change'), common('name'), common('details')], removalsFirst.slice(0, MAX_SHOWN_CHANGES).map(({action, type, name, detail}) =>
      [pill(common.or(action, common('edit')), action === 'remove' ? 'bad' : ''), withNote(name, common.or(type)), detail])));
}
