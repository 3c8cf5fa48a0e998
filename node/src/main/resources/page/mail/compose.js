import {bytes} from '../parts/amounts.js';
import {html, nothing, repeat} from '../parts/html.js';
import {icon, iconButton} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {completed, lastPiece, nameOf, wayOf} from './addresses.js';
import {attach} from './attach.js';
import {close, discard, edit, focusOn, send} from './draft.js';
import {editorView, formatView} from './editor.js';
import {t} from './texts.js';

const SUGGESTED = 6;

/** Ctrl+Enter sends. Enter in a header field goes on to the next field. */
function entered(/** @type {KeyboardEvent} */ event) {
  if (event.key !== 'Enter' || event.defaultPrevented || event.isComposing) {
    return;
  }
  const fields = /** @type {HTMLElement[]} */ ([...document.querySelectorAll('.compose .entry input, .compose .editor')]);
  const at = fields.indexOf(/** @type {HTMLElement} */ (event.target));
  if (event.ctrlKey || event.metaKey) {
    event.preventDefault();
    send();
  } else if (at >= 0) {
    event.preventDefault();
    fields[at + 1].focus();
  }
}

function dropped(/** @type {DragEvent} */ event) {
  const files = [...(event.dataTransfer?.files ?? [])];
  if (files.length) {
    event.preventDefault();
    files.forEach((file) => attach(file));
  }
}

const picked = (/** @type {any} */ event) => {
  [...event.target.files].forEach((file) => attach(file));
  event.target.value = '';
};

/** The letter that is being written, beside what is read. */
export function composeView(/** @type {any} */ {letter, isSaved, uploads, letterTrouble, identities, isCopyShown}) {
  if (!letter) {
    return '';
  }
  const hasCopies = isCopyShown || letter.cc || letter.bcc;
  return html`<form class="compose" aria-label=${t('newLetter')} @submit=${(/** @type {Event} */ event) => event.preventDefault()} @keydown=${entered} @drop=${dropped} @dragover=${(/** @type {Event} */ event) => event.preventDefault()}>
    <header class="line"><b class="grow cut" dir=${wayOf(letter.subject)}>${letter.subject || t('newLetter')}</b>
      <span class="soft small" role="status">${isSaved ? t('saved') : ''}</span>
      ${iconButton('close', t('closeLetter'), close)}</header>
    ${identities.length > 1
      ? html`<label class="entry"><span>${t('fieldFrom')}</span><select @change=${(/** @type {any} */ event) => edit({identity: event.target.value})}>
          ${identities.map((/** @type {any} */ each) => html`<option value=${each.id} ?selected=${each.id === letter.identity}>${each.email}</option>`)}</select></label>`
      : ''}
    ${peopleView('to', letter.to, hasCopies ? '' : html`<button type="button" class="link small" @click=${() => (change({isCopyShown: true}), focusOn('[name=cc]'))}>${t('copies')}</button>`)}
    ${hasCopies ? html`${peopleView('cc', letter.cc)}${peopleView('bcc', letter.bcc)}` : ''}
    <label class="entry"><span>${t('fieldSubject')}</span>
      <input name="subject" dir=${letter.subject ? wayOf(letter.subject) : nothing} autocomplete="off" .value=${letter.subject} @input=${(/** @type {any} */ event) => edit({subject: event.target.value})}></label>
    ${repeat([letter.id], (id) => id, () => editorView(letter))}
    ${letter.files.length || uploads.length
      ? html`<ul class="attached">${letter.files.filter((/** @type {any} */ file) => file.disposition !== 'inline').map((/** @type {any} */ file) => html`<li class="pill">
            ${icon('attach')}<bdi class="cut">${file.name}</bdi><span class="soft">${bytes(file.size)}</span>
            <button type="button" class="link" aria-label=${t('detach', file.name)} @click=${() => edit({files: letter.files.filter((/** @type {any} */ each) => each !== file)})}>${icon('close')}</button></li>`)}
          ${uploads.map((/** @type {any} */ each) => html`<li class="pill"><bdi class="cut">${each.name}</bdi><progress max="1" .value=${each.part} aria-label=${each.name}></progress></li>`)}</ul>`
      : ''}
    ${letterTrouble ? html`<p class="wrong pad" role="alert">${letterTrouble}</p>` : ''}
    <footer class="line">
      <button type="button" class="first" title="Ctrl+Enter" @click=${send}>${icon('sent')} ${t('send')}</button>
      <label class="button plain only-icon" title=${t('attach')}>${icon('attach')}<input class="unseen" type="file" multiple aria-label=${t('attach')} @change=${picked}></label>
      <span class="format">${formatView()}</span>
      <span class="grow"></span>
      ${iconButton('trash', t('discard'), discard)}
    </footer>
  </form>`;
}

/** People whom one has written to, by what is written of the last name. */
function found(/** @type {string} */ text) {
  const piece = lastPiece(text).toLowerCase();
  return piece && !piece.includes('>')
    ? (state.people ?? []).filter((/** @type {any} */ each) => `${each.name ?? ''} ${each.email}`.toLowerCase().includes(piece) && each.email !== piece).slice(0, SUGGESTED)
    : [];
}

/** A field for addresses; those that are known are offered. */
function peopleView(/** @type {'to' | 'cc' | 'bcc'} */ name, /** @type {string} */ value, /** @type {unknown} */ more = '') {
  const offered = state.writtenTo === name ? found(value) : [];
  const at = Math.min(state.offered ?? 0, offered.length - 1);
  const take = (/** @type {any} */ person) => {
    edit({[name]: completed(value, person)});
    change({offered: 0});
  };
  const pressed = (/** @type {KeyboardEvent} */ event) => {
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
    if (offered.length && step) {
      event.preventDefault();
      change({offered: (at + step + offered.length) % offered.length});
    } else if (offered.length && (event.key === 'Enter' || event.key === 'Tab')) {
      event.preventDefault();
      take(offered[at]);
    } else if (event.key === 'Escape' && offered.length) {
      event.stopPropagation();
      change({writtenTo: ''});
    }
  };
  return html`<div class="entry"><label for="letter-${name}">${t(/** @type {any} */ ({to: 'fieldTo', cc: 'fieldCc', bcc: 'fieldBcc'}[name]))}</label>
    <input id="letter-${name}" name=${name} role="combobox" autocomplete="off" spellcheck="false" inputmode="email" dir=${value ? 'auto' : nothing} .value=${value}
      aria-expanded=${offered.length > 0} aria-controls="offered-${name}" aria-autocomplete="list" aria-activedescendant=${offered.length ? `offered-${name}-${at}` : nothing}
      @input=${(/** @type {any} */ event) => (change({writtenTo: name, offered: 0}), edit({[name]: event.target.value}))}
      @keydown=${pressed} @blur=${() => setTimeout(() => change({writtenTo: ''}), 200)}>
    ${more}
    <ul class="offered" id="offered-${name}" role="listbox" aria-label=${t('known')} ?hidden=${!offered.length}>${offered.map((/** @type {any} */ person, /** @type {number} */ index) => html`
      <li id="offered-${name}-${index}" role="option" aria-selected=${index === at} @mousedown=${(/** @type {Event} */ event) => (event.preventDefault(), take(person))}>
        <b class="cut">${nameOf(person)}</b> <span class="soft cut">${person.email}</span></li>`)}</ul></div>`;
}
