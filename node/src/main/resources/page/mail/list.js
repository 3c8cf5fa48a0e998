import {begin} from '../parts/dialog.js';
import {html, nothing, repeat} from '../parts/html.js';
import {icon, iconButton} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import * as actions from './actions.js';
import {clean, nameOf, named, wayOf} from './addresses.js';
import * as folders from './folders.js';
import {copiesOf} from './filter.js';
import {isSupport} from './jmap.js';
import {foldersIn, labelOf, nameOf as folderName, ownerOf} from './mailboxes.js';
import {ensure} from './mails.js';
import {STARRED, folderLink, go, here, searchLink, threadLink} from './place.js';
import {KNOWN} from './query.js';
import {isOffline} from './reach.js';
import {resume} from './reply.js';
import {isLimitedTo, scopeHere} from './scope.js';
import {extendTo, selectAll, selectNone, selectedRows, toggle} from './selection.js';
import {isReadOnly, mayFileAs, mayHere} from './sharing/rights.js';
import {askWhenToReturn, maySnooze, snoozeOf} from './snooze.js';
import {scheduleOf} from './submissions.js';
import {briefTime, longTime, t} from './texts.js';

/** @typedef {import('./mails.js').Row} Row */

/** Height of a row, as in mail.css; and how many more than one sees are there. */
const ROW = 78;
const MORE = 10;
const UNKNOWN = 7;

/** The rows that are seen. */
export function seen() {
  const height = document.querySelector('.rows')?.clientHeight || innerHeight;
  const first = Math.max(0, Math.floor(state.first / ROW) - MORE);
  return {first, last: Math.min(state.list.total, Math.ceil((state.first + height) / ROW) + MORE) - 1};
}

/** Enough to fill the window, and for the first turn of the mouse wheel. */
export const rowsPerScreen = () => Math.ceil(innerHeight / ROW) + 2;

/** Has a row be seen. */
export function toRow(/** @type {number} */ place) {
  const rows = document.querySelector('.rows');
  if (rows && (place * ROW < rows.scrollTop || (place + 1) * ROW > rows.scrollTop + rows.clientHeight)) {
    rows.scrollTop = place * ROW - rows.clientHeight / 3;
  }
}

function scrolled(/** @type {Event} */ event) {
  const {scrollTop} = /** @type {HTMLElement} */ (event.target);
  if (Math.abs(scrollTop - state.first) >= ROW) {
    change({first: scrollTop});
    ensure(seen);
  }
}

function search(/** @type {SubmitEvent} */ event) {
  event.preventDefault();
  const text = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('text')).trim();
  const {accountId, sought} = here();
  if (text === sought) {
    dispatchEvent(new Event('changed'));
  }
  go(text ? searchLink(text) : folderLink(foldersIn(accountId)[0].id, accountId));
}

/** The folder or what was found, however long: only what is seen is there. */
export function listView(/** @type {any} */ {list, chosen, listTrouble}) {
  const {accountId, folder, sought, thread} = here();
  const mailbox = foldersIn(accountId).find((each) => each.id === folder);
  const owner = ownerOf(accountId);
  const searchLabel = owner ? t('searchIn', owner) : t('search');
  return html`<section class="list" role=${state.isWide ? nothing : 'main'} aria-label=${t('conversations')}>
    <header>
      <form class="search" role="search" @submit=${search}>
        <button type="button" class="plain only-icon menu" aria-label=${t('folders')} @click=${() => change({isMenuOpen: true})}>${icon('menu')}</button>
        <label class="field grow">${icon('search')}<input type="search" name="text" dir="auto" aria-label=${searchLabel} placeholder=${searchLabel} .value=${sought} list="known" autocomplete="off" spellcheck="false"></label>
        <datalist id="known">${KNOWN.map((word) => html`<option value=${word}></option>`)}</datalist>
      </form>
      ${chosen.size ? chosenView(chosen, list.total) : titleView(mailbox, sought, list)}
      ${owner ? html`<p class="owner small soft">${icon('people')}<bdi class="cut">${owner}</bdi>${isReadOnly() ? html`<span class="pill">${t('readOnly')}</span>` : ''}</p>` : ''}
      ${skippedView(sought)}
    </header>
    ${listTrouble ? html`<p class="wrong pad" role="alert">${listTrouble}</p>` : ''}
    ${listTrouble && list.total < 0 ? '' : list.total !== 0 ? rowsView(list, thread, chosen) : isOffline() ? html`<p class="empty">${t('nothingOffline')}</p>` : emptyView(mailbox, sought)}
  </section>`;
}

/** Offers to search Trash and Junk too, if the search has left them out. */
const skippedView = (/** @type {string} */ sought) => (sought !== STARRED && scopeHere().filter.conditions?.some((each) => each.inMailboxOtherThan)
  ? html`<p class="skipped small"><button class="link" @click=${() => go(searchLink(`in:anywhere ${sought}`))}>${t('searchAnywhere')}</button></p>`
  : '');

/** The names of the folders that messages are in. */
export const folderLabels = (/** @type {string} */ accountId, /** @type {string[]} */ ids) => foldersIn(accountId).filter(({id}) => ids.includes(id))
  .map((folder) => html`<span class="pill folder ${folder.role === 'junk' ? 'bad' : ''}" title=${labelOf(folder)}><bdi class="cut">${folderName(folder)}</bdi></span>`);

const titleView = (/** @type {any} */ mailbox, /** @type {string} */ sought, /** @type {any} */ list) => html`<div class="title">
  ${list.total > 0 ? selectAllView('false', t('selectAll'), selectAll) : ''}
  <h1 class="cut grow">${sought === STARRED ? t('starred') : sought ? t('found') : folderName(mailbox)}</h1>
  <span class="soft small">${list.total > 0 ? list.total.toLocaleString(t.locale) : ''}</span>
  ${['trash', 'junk'].includes(mailbox?.role) && list.total > 0 && mayHere('mayRemoveItems') ? html`<button class="empty-folder small" @click=${() => actions.empty(mailbox)}>${t('empty')}</button>` : ''}
  ${mailbox && !isSupport() && !isOffline() ? folderToolsView(mailbox) : ''}</div>`;

const folderToolsView = (/** @type {import('./mailboxes.js').Mailbox} */ mailbox) => html`
  ${mailbox.myRights.mayShare ? iconButton('people', t('share'), async () => (await import('./sharing/share-dialog.js')).openSharing(mailbox)) : ''}
  ${!mailbox.role && mailbox.myRights.mayCreateChild ? iconButton('subfolder', t('newSubfolder'), () => folders.add(mailbox.id, mailbox.accountId)) : ''}
  ${!mailbox.role && mailbox.myRights.mayRename ? iconButton('write', t('rename'), () => folders.rename(mailbox)) : ''}
  ${!mailbox.role && mailbox.myRights.mayDelete ? iconButton('trash', t('delete'), () => folders.remove(mailbox)) : ''}`;

const selectAllView = (/** @type {string} */ checked, /** @type {string} */ title, /** @type {() => void} */ run) =>
  html`<button class="plain only-icon select-all" role="checkbox" aria-checked=${checked} aria-label=${t('selectAll')} title=${title} @click=${run}></button>`;

const chosenView = (/** @type {Map<string, Row>} */ chosen, /** @type {number} */ total) => html`<div class="title" role="toolbar" aria-label=${t('chosen', chosen.size)}>
  ${chosen.size >= total ? selectAllView('true', t('chooseNone'), selectNone) : selectAllView('mixed', t('selectAll'), selectAll)}
  <b>${chosen.size.toLocaleString(t.locale)}</b>${iconButton('close', t('chooseNone'), selectNone)}<span class="grow"></span>
  ${toolsView(selectedRows)}</div>`;

/** What can be done with conversations, chosen or read. */
export const toolsView = (/** @type {() => Row[] | Promise<Row[]>} */ rows) => {
  const isJunk = isLimitedTo('junk');
  const on = (/** @type {(rows: Row[]) => unknown} */ action) => async () => action(await rows());
  return html`
    ${mayFileAs('archive') ? iconButton('archive', `${t('toArchive')} (e)`, on(actions.archive)) : ''}
    ${mayHere('mayRemoveItems') ? html`${iconButton('trash', `${t('delete')} (#)`, on(actions.remove))}${iconButton('move', `${t('move')} (v)`, on(askWhere))}` : ''}
    ${maySnooze() ? iconButton('snoozed', `${t('snooze')} (b)`, on(askWhenToReturn)) : ''}
    ${state.shared.length ? iconButton('copy', `${t('copy')} (V)`, on((chosen) => askWhere(chosen, true))) : ''}
    ${mayHere('maySetSeen') ? iconButton('read', `${t('toggleSeen')} (m)`, on(actions.toggleSeen)) : ''}
    ${mayFileAs(isJunk ? 'inbox' : 'junk') ? iconButton(isJunk ? 'check' : 'junk', `${isJunk ? t('notJunk') : t('isJunk')} (!)`, on(actions.junk)) : ''}`;
};

/** Asks for a folder to move or copy to; those of the open account come first. */
export function askWhere(/** @type {Row[]} */ rows, isCopy = false) {
  const {accountId, folder} = here();
  const accounts = new Set([accountId, state.folders[0].accountId, ...state.shared.map((/** @type {any} */ each) => each.id)]);
  const key = (/** @type {import('./mailboxes.js').Mailbox} */ each) => (each.accountId === accountId ? each.id : `${each.accountId} ${each.id}`);
  const others = [...accounts].flatMap(foldersIn).filter((each) => each.myRights.mayAddItems && each.role !== 'snoozed' && key(each) !== folder);
  if (rows.length && (isCopy || mayHere('mayRemoveItems'))) {
    begin({
      title: isCopy ? t('copyTo', rows.length) : t('moveTo', rows.length),
      button: isCopy ? t('copy') : t('move'),
      fields: [{name: 'to', label: t('folder'), options: others.map((each) => [key(each), labelOf(each)])}],
      run: async ({to}) => {
        const target = others.find((each) => key(each) === to);
        // Access may have ended while the dialog was open.
        if (target && here().accountId === accountId) {
          (isCopy ? actions.copyInto : actions.moveInto)(rows, target);
        }
      },
    });
  }
}

const emptyView = (/** @type {any} */ mailbox, /** @type {string} */ sought) => sought === STARRED ? html`<div class="empty">${icon('star')}<p>${t('starredEmpty')}</p></div>` : html`<div class="empty">
  ${icon(sought ? 'search' : 'inbox')}<p>${sought ? t('nothingFound') : mailbox?.role === 'inbox' && !ownerOf(mailbox.accountId) ? t('inboxEmpty') : t('folderEmpty')}</p>
  ${sought ? html`<p class="small">${t('searchHint')}<br><code>${KNOWN.slice(0, 8).join(' ')}</code></p>` : ''}</div>`;

function rowsView(/** @type {any} */ list, /** @type {string} */ thread, /** @type {Map<string, Row>} */ chosen) {
  // Before anything is known there are lines where it is going to be.
  const {first, last} = list.total > 0 ? seen() : {first: 0, last: UNKNOWN - 1};
  const places = Array.from({length: Math.max(0, last - first + 1)}, (_, i) => first + i);
  return html`<div class="rows" tabindex="-1" @scroll=${scrolled}>
    <ul .style=${`height: ${Math.max(UNKNOWN * (list.total < 0 ? 1 : 0), list.total) * ROW}px`}>
      ${repeat(places, (place) => list.rows[place]?.id ?? place, (place) => rowView(list.rows[place], place, list.total, thread, chosen))}
    </ul></div>`;
}

function rowView(/** @type {Row | undefined} */ row, /** @type {number} */ place, /** @type {number} */ total, /** @type {string} */ thread, /** @type {Map<string, Row>} */ chosen) {
  const top = `top: ${place * ROW}px`;
  if (!row) {
    return html`<li class="row ghost" .style=${top} aria-hidden="true"></li>`;
  }
  const {mail, mails} = row;
  const isUnseen = mails.some((each) => !each.keywords.$seen && !each.keywords.$draft);
  const people = who(row);
  const select = (/** @type {MouseEvent} */ event) => (event.shiftKey ? extendTo(row) : toggle(row));
  const open = (/** @type {MouseEvent} */ event) => {
    if (event.shiftKey || event.ctrlKey || event.metaKey) {
      event.preventDefault();
      select(event);
    } else if (mail.keywords.$draft && mails.length === 1 && !isSupport()) {
      event.preventDefault();
      resume(mail);
    }
  };
  return html`<li class="row ${isUnseen ? 'unseen-mail' : ''} ${chosen.has(row.id) ? 'chosen' : ''} ${row.id === state.cursor ? 'cursor' : ''}" .style=${top} aria-setsize=${total} aria-posinset=${place + 1}>
    <a href=${threadLink(row.id)} aria-current=${row.id === thread ? 'true' : nothing} @click=${open}
      @dragstart=${(/** @type {DragEvent} */ event) => event.dataTransfer?.setData('text/x-thread', row.id)}>
      <span class="who cut">${named(people) || t('nobody')}${mails.length > 1 ? html` <span class="number">${mails.length}</span>` : ''}</span>
      <time class="soft small" datetime=${mail.receivedAt}>${briefTime(mail.receivedAt)}</time>
      <span class="second">${answeredView(mails.findLast((each) => !each.keywords.$draft && !each.mailboxIds[actions.folderHere('sent')?.id]) ?? mail)}<span class="subject grow cut" dir=${wayOf(clean(mail.subject))}>${clean(mail.subject) || t('noSubject')}</span>${mails.some((each) => each.keywords.$flagged) ? html`<span class="star">${icon('star')}</span>` : ''}${mails.some(scheduleOf) ? html`<span class="pill good">${icon('clock')}${t('scheduled')}</span>` : ''}${snoozeView(mail)}${mail.hasAttachment ? icon('attach') : ''}</span>
      <span class="third"><span class="preview grow cut soft" dir="auto">${row.snippet ? snippetView(row.snippet) : clean(mail.preview)}</span>
        ${here().sought ? folderLabels(row.scope.accountId, [...new Set(mails.flatMap((each) => copiesOf(each, row.scope.filter)))]) : ''}</span>
    </a>
    <button class="avatar" role="checkbox" aria-checked=${chosen.has(row.id)} aria-label=${t('choose')} .style=${hueOf(people[0])}
      @click=${select}>${chosen.has(row.id) ? icon('check') : letterOf(people[0])}</button></li>`;
}

/** A search snippet (RFC 8621 5) is escaped text with marks. It is never parsed as HTML. */
function snippetView(/** @type {string} */ snippet) {
  const unescaped = (/** @type {string} */ text) => text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&quot;', '"').replaceAll('&amp;', '&');
  const [before, ...rest] = clean(snippet).split(/<\/?mark>/).map(unescaped);
  // A row has room for some 40 characters, which must include the first mark.
  return [before.replace(/^(.{14}).{2,}(.{10})$/su, '$1…$2'), ...rest.map((text, index) => (index % 2 ? text : html`<mark>${text}</mark>`))];
}

/** Marks a message that has been answered or forwarded, in any mail client. */
export function answeredView(/** @type {import('./mails.js').Mail} */ {keywords}) {
  const view = (/** @type {'reply' | 'forward'} */ name, /** @type {string} */ label) => html`<span class="soft" role="img" title=${label} aria-label=${label}>${icon(name)}</span>`;
  return html`${keywords.$answered ? view('reply', t('wasAnswered')) : ''}${keywords.$forwarded ? view('forward', t('wasForwarded')) : ''}`;
}

function snoozeView(/** @type {import('./mails.js').Mail} */ mail) {
  const until = snoozeOf(mail);
  if (until) {
    return html`<span class="pill good" title=${t('snoozedUntil', longTime(until))}>${icon('snoozed')}${briefTime(until)}</span>`;
  }
  return mail.keywords.$new && !mail.keywords.$seen ? html`<span class="pill good">${icon('snoozed')}${t('woken')}</span>` : '';
}

/** Whose conversation it is: who wrote, or to whom, where the reader wrote it all. */
function who(/** @type {Row} */ {mail, mails}) {
  const {folder} = here();
  const own = [actions.folderHere('sent')?.id, actions.folderHere('drafts')?.id];
  if (folder && own.includes(folder)) {
    return mail.to ?? [];
  }
  return [...Map.groupBy(mails.flatMap((each) => each.from ?? []), ({email}) => email).values()].map(([first]) => first);
}

/** A person's colour and letter. */
export const hueOf = (/** @type {any} */ person) =>
  `--hue: ${[...(person?.email ?? '?')].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 360, 7)}`;
export const letterOf = (/** @type {any} */ person) => [...nameOf(person).replace(/^[^\p{L}\p{N}]+/u, '')][0]?.toUpperCase() ?? '?';
