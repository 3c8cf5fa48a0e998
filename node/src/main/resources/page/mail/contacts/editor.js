// The form for one contact. It edits a copy of the card, and saves the difference.
import {html, live, repeat} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {change, state} from '../../parts/state.js';
import {account, set, upload} from '../jmap.js';
import {go} from '../place.js';
import {reasonOf} from '../reach.js';
import {t} from '../texts.js';
import {attempt, createCard, setMembership} from './actions.js';
import {avatarView} from './avatar.js';
import {STREET_KINDS, addressLines, displayName, isEmailAddress, joinedName, partOf, patchBetween, photoOf, readLabels, setPart, textDatesOf, writeLabels} from './card.js';
import {fullNameAfter} from './full-name.js';
import {bookName, linkTo, openGroup, place, writableBooks} from './model.js';
import {textFor, texts} from './texts.js';

/** @typedef {import('./card.js').Card} Card */
/** @typedef {import('./card.js').Entry} Entry */

const PHOTO_PIXELS = 512;

/** What each map's entries must have, or they are left out. @type {Record<string, (entry: Entry) => unknown>} */
const CONTENT = {
  emails: (entry) => entry.address,
  phones: (entry) => entry.number,
  links: (entry) => entry.uri,
  addresses: addressLines,
  nicknames: (entry) => entry.name,
  organizations: (entry) => entry.name || entry.units?.length,
  titles: (entry) => entry.name,
  anniversaries: (entry) => ['year', 'month', 'day', 'utc'].some((part) => entry.date?.[part]),
  notes: (entry) => entry.note,
};

/**
 * `named` is the card as it was when it got its full name.
 * @type {{before: Card, named: Card, card: Card, accountId: string, books: import('./model.js').Book[], book: number, isDirty: boolean, isBusy: boolean, error: string}}
 */
let form;

const newId = () => `w${crypto.randomUUID().slice(0, 8)}`;
const close = () => change({sheet: null});

/** A browser lets no page refuse a second Escape, but drawing opens the dialog again. */
function onEscape(/** @type {Event} */ event) {
  if (event.target !== event.currentTarget) {
    return;
  }
  if (form.isDirty) {
    event.preventDefault();
    form.error = texts.unsaved;
    change();
  } else {
    close();
  }
}

const hasCustomName = (/** @type {Entry | undefined} */ name) => Boolean(name?.full) && name?.full !== joinedName(name);

export function openEditor(/** @type {Card} */ before = {}) {
  const {accountId, kind, id} = place();
  const card = before.id ? structuredClone(before) : {uid: crypto.randomUUID(), keywords: kind === 'label' ? {[id]: true} : {}};
  card.name ??= {};
  for (const map of Object.keys(CONTENT)) {
    card[map] ??= ['links', 'addresses', 'anniversaries'].includes(map) ? {} : {[newId()]: {}};
  }
  for (const occasion of ['birth', 'wedding']) {
    if (!Object.values(card.anniversaries).some((each) => each.kind === occasion)) {
      card.anniversaries[newId()] = {kind: occasion, date: {}};
    }
  }
  const books = writableBooks();
  if (books.length) {
    form = {before, named: before, card, accountId, books, book: 0, isDirty: false, isBusy: false, error: ''};
    change({sheet: editorView});
  }
}

async function whileBusy(/** @type {() => Promise<void>} */ work) {
  const mine = Object.assign(form, {isBusy: true, error: ''});
  change();
  await work().catch((failure) => (mine.error = ['invalidPatch', 'notFound'].includes(failure.type) ? texts.changedElsewhere : reasonOf(failure)));
  mine.isBusy = false;
  change();
}

async function save() {
  const [mine, where, group] = [form, place(), openGroup()];
  const isShown = () => form === mine && state.sheet === editorView;
  const {before, accountId, books, book} = form;
  const card = {...form.card};
  for (const [map, hasContent] of Object.entries(CONTENT)) {
    card[map] = Object.fromEntries(Object.entries(card[map]).filter(([id, entry]) => hasContent(entry) || JSON.stringify(entry) === JSON.stringify(before[map]?.[id])));
  }
  // Clients show only a card's first birthday, so a date that is entered replaces one in words.
  const isEntered = (/** @type {string} */ kind) => Object.entries(card.anniversaries).some(([id, each]) => each.kind === kind && !before.anniversaries?.[id]);
  const replaced = textDatesOf(card).filter(({kind}) => isEntered(kind)).map(({property}) => property);
  card.vCardProps &&= card.vCardProps.filter((/** @type {unknown} */ each) => !replaced.includes(each));
  if (!displayName(card)) {
    throw new Error(texts.needsName);
  }
  const invalidDate = Object.values(card.anniversaries).some(({date: {year, month, day, utc}}) =>
    !utc && (day ? new Date(year ?? 2000, month - 1, day).getDate() !== day : !year));
  if (invalidDate) {
    throw new Error(texts.invalidDate);
  }
  const invalidEmail = Object.entries(card.emails).find(([id, {address}]) => address !== before.emails?.[id]?.address && !isEmailAddress(address));
  if (invalidEmail) {
    throw new Error(`${texts.invalidEmail} ${invalidEmail[1].address}`);
  }
  if (before.id) {
    await set('ContactCard', {accountId, update: {[before.id]: patchBetween(before, card)}});
  } else {
    const id = await createCard(books[book], card);
    const isHere = books[book].accountId === where.accountId;
    if (isHere && group) {
      await attempt(setMembership(group.id, [id], true, where));
    }
    isShown() && go(isHere && book === 0 ? linkTo(id) : linkTo(id, `book:${books[book].id}`, books[book].accountId));
  }
  isShown() && close();
  dispatchEvent(new Event('changed'));
}

/** A photo is redrawn as a small square JPEG, which every phone shows and which has no metadata. */
async function choosePhoto(/** @type {File} */ file) {
  const {card} = Object.assign(form, {isDirty: true});
  const image = await createImageBitmap(file).catch(() => Promise.reject(new Error(texts.notImage)));
  const side = Math.min(image.width, image.height);
  const size = Math.min(side, PHOTO_PIXELS);
  const canvas = new OffscreenCanvas(size, size);
  const context = Object.assign(/** @type {OffscreenCanvasRenderingContext2D} */ (canvas.getContext('2d')), {fillStyle: '#fff', imageSmoothingQuality: 'high'});
  context.fillRect(0, 0, size, size);
  context.drawImage(image, (image.width - side) / 2, (image.height - side) / 2, side, side, 0, 0, size, size);
  const {blobId} = await upload(await canvas.convertToBlob({type: 'image/jpeg', quality: 0.85}), () => {});
  removePhoto(card);
  card.media[newId()] = {kind: 'photo', blobId, mediaType: 'image/jpeg'};
}

function removePhoto(/** @type {Card} */ card) {
  card.media = Object.fromEntries(Object.entries(card.media ?? {}).filter(([, each]) => each.kind !== 'photo'));
}

/** A handler that changes the card. */
const editing = (/** @type {(value: string) => unknown} */ apply) => (/** @type {Event} */ event) => {
  apply(/** @type {HTMLInputElement} */ (event.target).value);
  form.card.name.full = fullNameAfter(form.named, form.card);
  form.isDirty = true;
  change();
};

/** The value is an attribute, which a browser ignores once the user has typed: the card may then hold it trimmed. */
const field = (/** @type {string} */ key, /** @type {unknown} */ value, /** @type {(value: string | undefined) => unknown} */ apply, mode = 'text') => html`<label>${textFor(key)}
  <input name=${key} value=${value ?? ''} inputmode=${mode} dir=${mode === 'text' ? 'auto' : 'ltr'} autocomplete="off" ?autofocus=${key === 'given'}
    @input=${editing((text) => apply(text.trim() || undefined))}></label>`;

const memberField = (/** @type {string} */ key, /** @type {Entry} */ entry, /** @type {string} */ member, mode = 'text') =>
  field(key, entry[member], (value) => (entry[member] = value), mode);

const partField = (/** @type {string} */ key, /** @type {Entry} */ object, /** @type {string} */ kind) => field(key, partOf(object, kind), (value) => {
  if (object !== form.card.name && !object.components) {
    setPart(object, STREET_KINDS, object.full);
  }
  setPart(object, [kind], value ?? '');
  object.full = undefined;
});

function setFullName(/** @type {string} */ full) {
  form.card.name.full = full || undefined;
  form.named = structuredClone(form.card);
}

/** The key of the text that says what an entry is for; 'custom' if it has a label. */
export const typeOf = (/** @type {Entry} */ entry) => (entry.label !== undefined ? 'custom'
  : ['mobile', 'fax', 'pager'].find((each) => entry.features?.[each]) ?? (entry.contexts?.work ? 'work' : entry.contexts?.private ? 'home' : 'other'));

export const occasionOf = (/** @type {string} */ kind) => (kind === 'birth' ? texts.birthday : kind === 'death' ? texts.death : texts.anniversary);

function setType(/** @type {Entry} */ entry, /** @type {string} */ type) {
  const isSet = (/** @type {string} */ name) => type === name || undefined;
  entry.label = isSet('custom') && '';
  entry.contexts = {...entry.contexts, work: isSet('work'), private: isSet('home')};
  if (entry.features || ['mobile', 'fax', 'pager'].includes(type)) {
    entry.features = {...entry.features, mobile: isSet('mobile'), fax: isSet('fax'), pager: isSet('pager')};
  }
}

/** The entries of a map, each with its type and a button that removes it. */
function entriesView(/** @type {string} */ map, /** @type {string} */ key, /** @type {string[]} */ types, /** @type {(entry: Entry) => unknown} */ view) {
  const focus = (/** @type {string} */ selector) => requestAnimationFrame(() =>
    /** @type {HTMLElement | null} */ (document.querySelector(`.contact-editor .${map} ${selector}`))?.focus());
  const add = () => {
    form.card[map][newId()] = {};
    focus('.typed:last-of-type :is(input, textarea)');
  };
  const remove = (/** @type {string} */ id) => {
    delete form.card[map][id];
    focus('> button');
  };
  return html`<fieldset class=${map} aria-label=${textFor(key)}>
    ${repeat(Object.keys(form.card[map]), (/** @type {string} */ id) => id, (/** @type {string} */ id) => {
      const entry = form.card[map][id];
      return html`<div class="typed"><div class="fields">${view(entry)}${typeOf(entry) === 'custom' ? field('label', entry.label, (value) => (entry.label = value ?? '')) : ''}</div>
        <select aria-label=${texts.type} @change=${editing((type) => setType(entry, type))}>
          ${['other', 'home', 'work', ...types].map((type) => html`<option value=${type} ?selected=${type === typeOf(entry)}>${textFor(type)}</option>`)}</select>
        ${iconButton('close', t('detach', textFor(key)), editing(() => remove(id)))}</div>`;
    })}
    <button type="button" class="plain soft" aria-label="${t('add')}: ${textFor(key)}" @click=${editing(add)}>${icon('add')} ${textFor(key)}</button></fieldset>`;
}

const addressView = (/** @type {Entry} */ address) => html`<label class="whole">${texts.street}
  <textarea name="street" rows="2" dir="auto" .value=${address.components ? partOf(address, ...STREET_KINDS) : address.full ?? ''}
    @input=${editing((value) => setPart(Object.assign(address, {full: undefined}), STREET_KINDS, value))}></textarea></label>
  ${[['extended', 'apartment'], ['pobox', 'postOfficeBox'], ['postcode', 'postcode'], ['city', 'locality'], ['region', 'region'], ['country', 'country']].map(([key, kind]) => partField(key, address, kind))}`;

/** Three fields, since the year may be unknown. */
function dateView(/** @type {Entry} */ entry) {
  const [year, month, day] = entry.date?.utc?.split(/\D/).map(Number) ?? [entry.date?.year, entry.date?.month, entry.date?.day];
  const setting = (/** @type {string} */ part) => editing((value) => (entry.date = {calendarScale: entry.date?.calendarScale, year, month, day, [part]: Number(value) || undefined}));
  const inWords = textDatesOf(form.before).find(({kind}) => kind === entry.kind)?.text;
  const numberView = (/** @type {'day' | 'year'} */ part, /** @type {number} */ value, /** @type {number} */ max) =>
    html`<input type="number" name=${part} min="1" max=${max} aria-label=${texts[part]} placeholder=${texts[part]} value=${value ?? ''} @input=${setting(part)}>`;
  return html`<fieldset class="date"><legend>${occasionOf(entry.kind)}${inWords ? html` (<bdi>${inWords}</bdi>)` : ''}</legend>${numberView('day', day, 31)}
    <select name="month" aria-label=${texts.month} @change=${setting('month')}><option value="">${texts.month}</option>
      ${Array.from({length: 12}, (_, index) => html`<option value=${index + 1} ?selected=${month === index + 1}>${new Date(2000, index).toLocaleString(t.locale, {month: 'long', calendar: 'gregory'})}</option>`)}</select>
    ${numberView('year', year, 9999)}</fieldset>`;
}

function editorView() {
  const {card, before, books, accountId, isBusy, error} = form;
  const each = (/** @type {string} */ map, /** @type {(entry: Entry) => unknown} */ view) => Object.values(card[map]).map(view);
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    whileBusy(save);
  };
  const picked = (/** @type {any} */ {target}) => target.files[0] && whileBusy(() => choosePhoto(target.files[0]).finally(() => (target.value = '')));
  const setLabels = (text = '') => (card.keywords = Object.fromEntries(readLabels(text).map((label) => [label, true])));
  return html`<dialog class="contact-editor" aria-labelledby="contact-editor" ?data-unsaved=${form.isDirty} @cancel=${onEscape} @close=${onEscape}><form @submit=${submit}>
    <h2 id="contact-editor">${before.id ? texts.edit : texts.newContact}</h2>
    <div class="line">${avatarView(card, photoOf(card)?.blobId === photoOf(before)?.blobId ? accountId : account())}
      <label class="button">${icon('image')} ${texts.photo}<input class="unseen" type="file" accept="image/*" @change=${picked}></label>
      ${photoOf(card) ? iconButton('trash', t('detach', texts.photo), editing(() => removePhoto(card))) : ''}</div>
    <div class="fields">${partField('given', card.name, 'given')}${partField('surname', card.name, 'surname')}</div>
    <details ?open=${hasCustomName(before.name)}><summary class="soft">${texts.moreNames}</summary><div class="fields">
      <label class="whole">${texts.name}<input name="full" dir="auto" .value=${live(card.name.full ?? '')} @input=${editing(setFullName)}></label>
      ${partField('prefix', card.name, 'title')}${partField('middle', card.name, 'given2')}${partField('suffix', card.name, 'credential')}
      ${each('nicknames', (entry) => memberField('nickname', entry, 'name'))}</div></details>
    ${entriesView('emails', 'email', ['custom'], (entry) => memberField('email', entry, 'address', 'email'))}
    ${entriesView('phones', 'phone', ['mobile', 'fax', 'pager', 'custom'], (entry) => memberField('phone', entry, 'number', 'tel'))}
    <div class="fields">${each('organizations', (entry) => [memberField('company', entry, 'name'),
      field('department', entry.units?.map((/** @type {Entry} */ unit) => unit.name).join('; '), (value) => (entry.units = value?.split(/\s*;\s*/).filter(Boolean).map((name) => ({name}))))])}
      ${each('titles', (entry) => memberField('job', entry, 'name'))}</div>
    ${entriesView('addresses', 'address', [], addressView)}
    ${entriesView('links', 'website', ['custom'], (entry) => memberField('website', entry, 'uri', 'url'))}
    ${each('anniversaries', dateView)}
    ${field('labelList', writeLabels(Object.keys(card.keywords ?? {})), setLabels)}
    ${each('notes', (entry) => html`<label>${texts.note}<textarea name="note" rows="3" dir="auto" .value=${entry.note ?? ''} @input=${editing((value) => (entry.note = value))}></textarea></label>`)}
    ${before.id || books.length < 2 ? '' : html`<label>${texts.book}<select @change=${editing((index) => (form.book = Number(index)))}>
      ${books.map((book, index) => html`<option value=${index}>${bookName(book)}</option>`)}</select></label>`}
    <div class="ends"><p class="wrong grow" role="alert">${error}</p>
      <button type="button" @click=${close}>${t('cancel')}</button><button class="first" ?disabled=${isBusy}>${t('save')}</button></div>
  </form></dialog>`;
}
