import {notify, patience} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {allWritten, clean, firstBad, nameOf, read, written} from './addresses.js';
import {folderFor} from './mailboxes.js';
import {SUBMISSION, ask, call, capability, from, set, userName} from './jmap.js';
import {wholeMails} from './mails.js';
import {Unreachable} from './reach.js';
import {cleaned} from './sanitize.js';
import {signature} from './signature.js';
import {escaped, isPlain} from './text.js';
import {longTime, t} from './texts.js';

/**
 * A letter that is being written. Each stroke is kept in this browser, and a moment later on the server: whatever dies, it
 * goes on from there.
 *
 * @typedef {object} Letter
 * @property {string} id its Message-ID, from the first stroke to the sent mail: by it a draft is found whose saving was not confirmed
 * @property {string} to
 * @property {string} cc
 * @property {string} bcc
 * @property {string} subject
 * @property {string} html
 * @property {string} text the same without it
 * @property {any[]} files attachments, as JMAP has them
 * @property {string[]=} inReplyTo
 * @property {string[]=} references
 * @property {{id: string, keyword: string}=} answered what it answers or forwards
 * @property {string=} draft id of the saved draft
 * @property {string=} identity
 * @property {boolean=} isPrefilled it came from a URL and the user has not edited it: it is not autosaved
 */

const KEPT = 'staffetta-letter';
const KEEP_AFTER = 300;
const SAVE_AFTER = 2500;
/** Seconds that a letter is held beyond those in which it can be had back: the click must arrive, too. */
const ON_ITS_WAY = 2;

let keeping = 0;
let saving = 0;
/** @type {Promise<void>} one at a time */
let saved = Promise.resolve();

const newId = () => `${crypto.randomUUID()}@${userName().split('@')[1] ?? 'localhost'}`;

/** Begins a letter. @param {Partial<Letter> & {text?: string}} about */
export function write({text = '', ...about} = {}) {
  const body = () => {
    const end = signature() && !about.draft ? `<div><br></div><div>-- <br>${escaped(signature())}</div>` : '';
    return `${text ? `<div>${escaped(text)}</div>` : '<div><br></div>'}${end}${about.html ?? ''}`;
  };
  const first = body();
  const letter = {id: newId(), to: '', cc: '', bcc: '', subject: '', files: [], ...about, text: '', html: first};
  open(letter);
  // The form does not wait for the signature, or keys typed meanwhile would run shortcuts. A new id gives it a new editor.
  loadIdentities().then(() => {
    if (state.letter === letter && letter.html === first && !letter.draft && body() !== first) {
      const hadFocus = document.activeElement?.matches('.editor');
      Object.assign(letter, {id: newId(), html: body()});
      change();
      hadFocus && focusOn('.editor');
    }
  }, () => {});
}

/** Moves the focus within the form, once that is drawn. */
export const focusOn = (/** @type {string} */ selector) =>
  queueMicrotask(() => /** @type {HTMLElement | null} */ (document.querySelector(`.compose ${selector}`))?.focus());

function open(/** @type {Letter} */ letter) {
  if (state.letter) {
    save();
  }
  change({letter, isSaved: Boolean(letter.draft), isMenuOpen: false, letterTrouble: ''});
  focusOn(letter.to ? '.editor' : '[name=to]');
  loadPeople();
}

/** A change of it, kept at once. */
export function edit(/** @type {Partial<Letter>} */ changes) {
  Object.assign(state.letter, changes, {isPrefilled: undefined});
  change({isSaved: false});
  clearTimeout(keeping);
  clearTimeout(saving);
  keeping = setTimeout(keep, KEEP_AFTER);
  saving = setTimeout(save, SAVE_AFTER);
}

export const keep = (letter = state.letter) => (letter ? localStorage.setItem(KEPT, JSON.stringify({...letter, owner: userName()})) : localStorage.removeItem(KEPT));

/** Goes on with what was being written when the page ended, unless somebody else wrote it. */
export async function goOn() {
  const {owner = userName(), ...letter} = JSON.parse(localStorage.getItem(KEPT) ?? '{}');
  if (letter.isPrefilled && owner === userName()) {
    const html = (await cleaned(letter.html, false, () => '')).querySelector('body')?.innerHTML ?? '';
    open({...letter, id: newId(), html, draft: undefined});
  } else if (letter.id && owner === userName()) {
    open(letter);
    saving = setTimeout(save, SAVE_AFTER);
  }
}

/** As a mail of JMAP (RFC 8621 4.6). */
async function mailOf(/** @type {Letter} */ letter) {
  const inHtml = !isPlain(letter.html);
  const used = letter.files.filter((file) => file.disposition !== 'inline' || letter.html.includes(`cid:${file.cid}`));
  return {
    mailboxIds: {[(await folderFor('drafts')).id]: true},
    keywords: {$draft: true, $seen: true},
    messageId: [letter.id],
    ...(letter.inReplyTo ? {inReplyTo: letter.inReplyTo, references: letter.references} : {}),
    from: [sender(letter)],
    to: read(letter.to),
    cc: read(letter.cc),
    bcc: read(letter.bcc),
    subject: letter.subject,
    bodyValues: {text: {value: letter.text}, ...(inHtml ? {html: {value: letter.html}} : {})},
    textBody: [{partId: 'text', type: 'text/plain'}],
    ...(inHtml ? {htmlBody: [{partId: 'html', type: 'text/html'}]} : {}),
    attachments: used.map(({blobId, type, name, disposition, cid}) => ({blobId, type, name, disposition, ...(cid ? {cid} : {})})),
  };
}

/** @type {{of: string, loaded: Promise<void>}} */
let identities = {of: '', loaded: Promise.resolve()};

/** As whom the reader may write: nothing is saved or sent before that is known. */
export function loadIdentities(isRefresh = false) {
  if (isRefresh || identities.of !== userName()) {
    const loaded = call(['Identity/get', {ids: null}]).then(([{list}]) => change({identities: list}));
    identities = {of: userName(), loaded};
    loaded.catch(() => (identities.of = ''));
  }
  return identities.loaded;
}

const identityOf = (/** @type {Letter} */ letter) => state.identities.find((/** @type {any} */ each) => each.id === letter.identity) ?? state.identities[0];

function sender(/** @type {Letter} */ letter) {
  const {name, email} = identityOf(letter) ?? {email: userName()};
  return {name: name || null, email};
}

/** Saves it on the server, in place of what was there. */
export function save() {
  clearTimeout(saving);
  const {letter} = state;
  if (letter) {
    saved = saved.then(() => put(letter)).catch((refusal) => {
      if (!(refusal instanceof Unreachable)) {
        notify(t('notSaved', refusal.message));
      }
      if (state.letter === letter) {
        saving = setTimeout(save, SAVE_AFTER);
      }
    });
  }
  return saved;
}

/** @param {Letter & {isUncertain?: boolean}} letter */
async function put(letter) {
  await loadIdentities();
  const written = JSON.stringify(letter);
  const before = letter.isUncertain ? await earlier(letter) : letter.draft ? [letter.draft] : [];
  letter.isUncertain = true;
  const [{created}] = await set('Email', {create: {draft: await mailOf(letter)}, destroy: before});
  letter.isUncertain = false;
  letter.draft = created.draft.id;
  if (state.letter === letter) {
    keep();
    change({isSaved: JSON.stringify({...letter, draft: undefined, isUncertain: undefined}) === JSON.stringify({...JSON.parse(written), draft: undefined, isUncertain: undefined})});
  }
}

/** Its drafts, where an answer was lost. */
async function earlier(/** @type {Letter} */ letter) {
  const [, {list}] = await call(
    ['Email/query', {filter: {operator: 'AND', conditions: [{inMailbox: (await folderFor('drafts')).id}, {header: ['Message-ID', letter.id]}]}}],
    ['Email/get', {'#ids': from(0, 'Email/query', '/ids'), properties: ['messageId']}],
  );
  // The filter matches substrings.
  return list.filter((/** @type {any} */ mail) => mail.messageId?.[0] === letter.id).map((/** @type {any} */ mail) => mail.id);
}

/** Closes the window; what is written stays among the drafts. Done when it is there. */
export function close() {
  const {letter} = state;
  const isEmpty = !letter.to && !letter.subject && !letter.files.length && !letter.draft && !letter.text.replace(/^-- [\s\S]*/m, '').trim();
  const done = isEmpty ? saved : save();
  end();
  return done;
}

function end() {
  clearTimeout(saving);
  clearTimeout(keeping);
  change({letter: null});
  keep();
}

/** Deletes it, with a way back. */
export async function discard() {
  const {letter} = state;
  end();
  await saved;
  if (letter.draft) {
    await set('Email', {destroy: [letter.draft]}).catch(() => {});
  }
  notify(t('discarded'), t('undo'), () => open({...letter, draft: undefined}));
}

/** Sends it, unless a file or a recipient is missing; for some seconds it can be had back. */
export async function send() {
  const {letter} = state;
  const all = [letter.to, letter.cc, letter.bcc].join(', ');
  const bad = firstBad(all);
  const wrong = state.uploads.length ? t('stillAttaching') : bad ? t('badAddress', bad) : read(all).length ? '' : t('noRecipient');
  change({letterTrouble: wrong});
  if (wrong) {
    return;
  }
  end();
  keep(letter);
  try {
    saved = saved.then(() => put(letter));
    await saved;
    await submit(letter);
  } catch (refusal) {
    saved = Promise.resolve();
    open(letter);
    notify(t('notSent', refusal instanceof Unreachable ? t('alone') : /** @type {Error} */ (refusal).message));
    return;
  }
  if (!state.letter) {
    keep();
  }
}

async function submit(/** @type {Letter} */ letter) {
  const [drafts, sent] = [(await folderFor('drafts')).id, (await folderFor('sent')).id];
  const held = patience() + ON_ITS_WAY;
  const isHeld = (capability(SUBMISSION)?.maxDelayedSend ?? 0) >= held;
  const all = [...read(letter.to), ...read(letter.cc), ...read(letter.bcc)];
  const [{created}] = await set('EmailSubmission', {
    create: {
      letter: {
        emailId: letter.draft,
        identityId: identityOf(letter)?.id,
        envelope: {
          mailFrom: {email: sender(letter).email, parameters: isHeld ? {HOLDFOR: String(held)} : null},
          rcptTo: all.map(({email}) => ({email, parameters: null})),
        },
      },
    },
    onSuccessUpdateEmail: {'#letter': {[`mailboxIds/${drafts}`]: null, [`mailboxIds/${sent}`]: true, 'keywords/$draft': null}},
  });
  if (letter.answered) {
    ask(['Email/set', {update: {[letter.answered.id]: {[`keywords/${letter.answered.keyword}`]: true}}}]);
  }
  notify(t('sentDone'), isHeld ? t('undo') : undefined, async () => {
    try {
      await set('EmailSubmission', {
        update: {[created.letter.id]: {undoStatus: 'canceled'}},
        onSuccessUpdateEmail: {[created.letter.id]: {[`mailboxIds/${sent}`]: null, [`mailboxIds/${drafts}`]: true, 'keywords/$draft': true}},
      });
      open(letter);
    } catch {
      notify(t('tooLate'));
    }
  });
  dispatchEvent(new Event('changed'));
}

const prefixed = (/** @type {string} */ prefix, /** @type {string | null} */ subject) => (new RegExp(`^${prefix}:`, 'i').test(subject ?? '') ? subject : `${prefix}: ${subject ?? ''}`) ?? '';

/** What is answered, as it stands below the answer: without anything that loads. */
async function quoted(/** @type {any} */ mail) {
  const parts = await Promise.all(mail.htmlBody.map(async (/** @type {any} */ part) => {
    const value = mail.bodyValues[part.partId]?.value ?? '';
    return part.type === 'text/html' ? (await cleaned(value, false, (cid) => `cid:${cid}`)).querySelector('body')?.innerHTML : `<div dir="auto">${escaped(value)}</div>`;
  }));
  return parts.join('');
}

/** Answers a mail, to its author or to everybody. */
export async function answer(/** @type {any} */ mail, /** @type {boolean} */ toAll) {
  const own = new Set([userName(), ...state.identities.map((/** @type {any} */ each) => each.email)].map((email) => email.toLowerCase()));
  const others = (/** @type {any[]} */ people) => people.filter(({email}) => !own.has(email.toLowerCase()));
  const author = mail.replyTo?.length ? mail.replyTo : mail.from ?? [];
  const to = others(author).length ? author : mail.to ?? [];
  const rest = toAll ? others([...(mail.to ?? []), ...(mail.cc ?? [])]).filter(({email}) => !to.some((/** @type {any} */ one) => one.email === email)) : [];
  write({
    to: allWritten(to),
    cc: allWritten(rest),
    subject: prefixed('Re', mail.subject),
    inReplyTo: mail.messageId,
    references: [...(mail.references ?? mail.inReplyTo ?? []), ...(mail.messageId ?? [])],
    answered: {id: mail.id, keyword: '$answered'},
    html: `<div><br></div><div dir="auto">${escaped(t('wrote', longTime(mail.receivedAt), nameOf(mail.from?.[0])))}</div><blockquote type="cite" dir="auto">${await quoted(mail)}</blockquote>`,
  });
}

/**
 * All parts of a message that are not its text. Only an image that the text shows is inline: a Content-ID alone says nothing.
 * @param {any} mail
 * @param {string} html its text, as it is quoted
 */
function filesOf(mail, html) {
  const parts = [...mail.htmlBody.filter((/** @type {any} */ part) => !mail.bodyValues[part.partId]), ...mail.attachments];
  return [...new Map(parts.map((part) => [part.partId, part])).values()].map((part) =>
    part.cid && /^image\//.test(part.type) && html.includes(`"cid:${part.cid}"`)
      ? {...part, disposition: 'inline'}
      : {...part, cid: null, disposition: 'attachment'});
}

/** Sends a mail on, with all that is attached. */
export async function forward(/** @type {any} */ mail) {
  const html = await quoted(mail);
  const fields = [[t('fieldFrom'), (mail.from ?? []).map(written)], [t('fieldDate'), [longTime(mail.receivedAt)]], [t('fieldSubject'), [clean(mail.subject)]], [t('fieldTo'), (mail.to ?? []).map(written)]];
  write({
    subject: prefixed('Fwd', mail.subject),
    files: filesOf(mail, html),
    answered: {id: mail.id, keyword: '$forwarded'},
    html: `<div><br></div><div>— ${escaped(t('forwarded'))} —</div>${fields.map(([name, values]) => `<div>${escaped(`${name}: ${/** @type {string[]} */ (values).join(', ')}`)}</div>`).join('')}<div><br></div>${html}`,
  });
}

/** Goes on with a draft. */
export async function resume(/** @type {string} */ id) {
  const [mail] = await wholeMails([id]);
  if (mail) {
    const html = await quoted(mail);
    open({
      id: mail.messageId?.[0] ?? newId(), draft: id, to: allWritten(mail.to), cc: allWritten(mail.cc), bcc: allWritten(mail.bcc),
      subject: mail.subject ?? '', text: '', html, inReplyTo: mail.inReplyTo ?? undefined, references: mail.references ?? undefined,
      files: filesOf(mail, html),
    });
  }
}

/** How many mails sent are looked at for addresses. */
const LOOKED_AT = 250;

/** Whom the reader writes to, the most frequent first. */
async function loadPeople() {
  const sent = state.folders.find((/** @type {any} */ each) => each.role === 'sent');
  if (state.people || !sent) {
    return;
  }
  change({people: []});
  const [, mails] = await ask(
    ['Email/query', {filter: {inMailbox: sent.id}, sort: [{property: 'receivedAt', isAscending: false}], limit: LOOKED_AT}],
    ['Email/get', {'#ids': {resultOf: '0', name: 'Email/query', path: '/ids'}, properties: ['to', 'cc']}],
  );
  /** @type {Map<string, any>} */
  const known = new Map();
  for (const person of (mails.list ?? []).flatMap((/** @type {any} */ mail) => [...(mail.to ?? []), ...(mail.cc ?? [])])) {
    const one = known.get(person.email.toLowerCase()) ?? {...person, times: 0};
    known.set(person.email.toLowerCase(), {...one, name: one.name || person.name, times: one.times + 1});
  }
  change({people: [...known.values()].sort((a, b) => b.times - a.times)});
}
