import {takeBack} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import * as actions from './actions.js';
import {close, write} from './draft.js';
import {closeMenu} from './focus.js';
import {askWhere, seen, toRow} from './list.js';
import {folderOf} from './mailboxes.js';
import {ensure, wholeMails} from './mails.js';
import {folderLink, go, here, threadLink} from './place.js';
import {answer, forward} from './reply.js';
import {scrollPane} from './scrolling.js';
import {openSection} from './sections.js';
import {extendTo, placeOf, selectAll, selectNone, toggle} from './selection.js';
import {askWhenToReturn} from './snooze.js';

/** @typedef {import('./mails.js').Row} Row */

/** The conversation so many rows further; with Shift, the selection grows to it. */
function step(/** @type {number} */ rows, isExtending = false) {
  const {list, thread} = state;
  const at = placeOf(here().thread || state.cursor);
  const next = Math.max(0, Math.min(list.total - 1, at < 0 ? (list.cursorPlace ?? 0) + Math.min(0, rows) : at + rows));
  const row = list.rows[next];
  if (row) {
    // Else Enter would activate the row that was last clicked, not the highlighted one.
    /** @type {HTMLElement | null} */ (document.querySelector('.row :focus, .folders :focus'))?.blur();
    isExtending ? extendTo(row) : change({cursor: row.id});
    toRow(next);
    ensure(seen);
    if (thread) {
      go(threadLink(row.id), false);
    }
  }
}

/** @returns {Row | undefined} */
const highlighted = () => actions.rowsOf([here().thread || state.cursor])[0];

const onHighlighted = (/** @type {(row: Row) => unknown} */ run) => () => {
  const row = highlighted();
  row && run(row);
};

const onMeant = (/** @type {(rows: Row[]) => unknown} */ run) => async () => run(await actions.meant());

/** Runs with the last open message of the conversation, else with the last one of the highlighted row. */
const answered = (/** @type {(letter: any) => unknown} */ run) => async () => {
  const {mails = [], opened} = state.thread ?? {};
  const last = (/** @type {Row['mails']} */ some) => some.findLast((mail) => !mail.keywords.$draft);
  const mail = last(mails.filter((/** @type {Row['mail']} */ {id}) => opened.has(id))) ?? last(highlighted()?.mails ?? []);
  const letter = mail && (mail.bodyValues ? mail : (await wholeMails([mail.id], mail.accountId))[0]);
  letter && run(letter);
};

/** Goes to the first folder of the next shared account. */
function nextSharedAccount() {
  const at = state.shared.findIndex((/** @type {any} */ each) => each.id === here().accountId);
  const next = state.shared[(at + 1) % state.shared.length];
  if (next) {
    go(folderLink(next.folders[0].id, next.id));
  }
}

/** Esc closes one thing at a time, the topmost first. */
function closeTopmost() {
  const {thread, isSettings} = here();
  if (closeMenu()) {
    return;
  }
  if (state.isMenuOpen) {
    change({isMenuOpen: false});
  } else if (state.letter && state.composeSize !== 'minimized') {
    close();
  } else if (isSettings) {
    go(folderLink(folderOf('inbox').id));
  } else if (state.chosen.size && (state.isWide || !thread)) {
    selectNone();
  } else if (thread) {
    go(threadLink(''));
  }
}

/** What a key does, as people know it. @type {Record<string, () => unknown>} */
const KEYS = {
  j: () => step(1),
  k: () => step(-1),
  J: () => step(1, true),
  K: () => step(-1, true),
  o: () => state.cursor && go(threadLink(state.cursor)),
  u: () => go(threadLink('')),
  x: onHighlighted(toggle),
  X: onHighlighted(extendTo),
  '*a': selectAll,
  '*n': selectNone,
  b: onMeant(askWhenToReturn),
  c: () => write(),
  r: answered((letter) => answer(letter, false)),
  a: answered((letter) => answer(letter, true)),
  f: answered(forward),
  e: onMeant(actions.archive),
  '#': onMeant(actions.remove),
  Delete: onMeant(actions.remove),
  '!': onMeant(actions.junk),
  v: onMeant(askWhere),
  V: onMeant((rows) => askWhere(rows, true)),
  m: onMeant(actions.toggleSeen),
  s: onMeant(actions.toggleStar),
  z: takeBack,
  '/': () => /** @type {HTMLElement | null} */ (document.querySelector('.search input'))?.focus(),
  '?': () => change({isHelpOpen: true}),
  gi: () => go(folderLink(folderOf('inbox').id)),
  gs: nextSharedAccount,
};

let before = '';

/** Keys of who reads; who writes only writes. */
export function pressed(/** @type {KeyboardEvent} */ event) {
  const target = /** @type {Element | Window | null} */ (event.target);
  const isWriting = target instanceof Element && target.matches('input, textarea, select, [contenteditable], dialog *, .compose *');
  if (isWriting && event.key === 'Escape' && !event.isComposing) {
    /** @type {HTMLElement | null} */ (target.closest('.settings'))?.focus();
  }
  if (isWriting || event.key === 'Shift' || document.querySelector('dialog')) {
    return;
  }
  if (here().section && !(event.key === 'Escape' && state.isMenuOpen)) {
    state.isIn && openSection()?.pressed(event);
    return;
  }
  if (event.key === 'Escape' && state.isIn) {
    closeTopmost();
    return;
  }
  if ((!event.ctrlKey && !event.metaKey && !event.altKey && scrollPane(event)) || !state.list) {
    return;
  }
  if (event.ctrlKey || event.metaKey || event.altKey) {
    // In an open message, Ctrl+A selects its text.
    const isInList = !state.thread || (target instanceof Element && target.closest('.list'));
    if (event.key === 'a' && !event.altKey && isInList && !here().isSettings) {
      event.preventDefault();
      selectAll();
    }
    return;
  }
  const isEnter = event.key === 'Enter' && (!(target instanceof Element) || target === document.body);
  const run = KEYS[before + event.key] ?? KEYS[isEnter ? 'o' : event.key];
  before = ['g', '*'].includes(event.key) ? event.key : '';
  // The settings hide the list, so nothing in it is highlighted.
  if (run && (!here().isSettings || ['c', 'z', '?', 'i'].includes(event.key))) {
    event.preventDefault();
    run();
  }
}
