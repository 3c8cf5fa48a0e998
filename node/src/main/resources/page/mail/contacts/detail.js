// The open contact.
import {html} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {allWritten} from '../addresses.js';
import {write} from '../draft.js';
import {go, searchLink} from '../place.js';
import {t} from '../texts.js';
import {addToGroup, attempt, deleteCards, setMembership, transfer} from './actions.js';
import {avatarView} from './avatar.js';
import {addressLines, displayName, entriesOf, isEmailAddress, recipientsOf, textDatesOf} from './card.js';
import {occasionOf, openEditor, typeOf} from './editor.js';
import {accountOf, bookName, bookOf, filePath, linkTo, mayWrite, page, place} from './model.js';
import {textFor, texts} from './texts.js';

/** @typedef {import('./card.js').Card} Card */
/** @typedef {import('./card.js').Entry} Entry */

/** JSContact has no label for addresses, dates and relatives, so Apple's stays among the vCard properties. @returns {string | undefined} */
const appleLabel = (/** @type {Card} */ card, /** @type {string | undefined} */ group) =>
  card.vCardProps?.find((/** @type {any[]} */ [name, parameters]) => group && name === 'x-ablabel' && parameters.group === group)?.[3].replace(/^_\$!<|>!\$_$|\\/g, '');

function dateText(/** @type {Entry} */ {year, month, day, utc}) {
  const format = utc ? {dateStyle: 'long'} : {year: year && 'numeric', month: month && 'long', day: day && 'numeric'};
  return new Date(utc ?? Date.UTC(year ?? 2000, (month ?? 1) - 1, day ?? 1)).toLocaleDateString(t.locale, /** @type {object} */ ({...format, timeZone: 'UTC', calendar: 'gregory'}));
}

/** A date as a vCard has it, in which 1604 and 0000 stand for no year; any other text as it is. */
function writtenDateText(/** @type {string} */ text) {
  const [, year, month, day] = /^(?:1604|0000|-|(\d{4}))-?(0[1-9]|1[0-2])-?(\d\d)(T.*)?$/.exec(text) ?? [];
  return day ? dateText({year: Number(year) || undefined, month: Number(month), day: Number(day)}) : text;
}

const linkView = (/** @type {string} */ uri) =>
  (/^(https?:\/\/|www\.)/i.test(uri) ? html`<a href=${String(uri).replace(/^www/i, 'https://www')} target="_blank" rel="noopener noreferrer">${uri}</a>` : uri);

function fieldsView(/** @type {Card} */ card) {
  const rowView = (/** @type {string | undefined} */ title, /** @type {unknown} */ value, label = '') =>
    html`<div><dt class="soft small">${title}${label ? html` · <bdi>${label}</bdi>` : ''}</dt><dd><bdi>${value}</bdi></dd></div>`;
  const rows = (/** @type {string} */ map, /** @type {string} */ title, /** @type {(entry: Entry) => unknown} */ view) => entriesOf(card[map]).map((entry) =>
    rowView(title, view(entry), entry.label ?? entry.service ?? appleLabel(card, entry.vCardParams?.group) ?? (typeOf(entry) === 'other' ? '' : textFor(typeOf(entry)))));
  const compose = (/** @type {Entry} */ entry) => write({to: allWritten(recipientsOf({...card, emails: {entry}}))});
  const book = bookOf(card);
  return html`<dl class="card">
    ${rows('emails', texts.email, (entry) => (isEmailAddress(String(entry.address))
      ? html`<button class="link" @click=${() => compose(entry)}>${entry.address}</button>` : html`<span class="wrong">${texts.invalidEmail}</span> ${entry.address}`))}
    ${rows('phones', texts.phone, ({number}) => html`<a dir="ltr" href="tel:${String(number).replace(/^tel:|\s/g, '')}">${String(number).replace(/^tel:/, '')}</a>`)}
    ${rows('addresses', texts.address, addressLines)}
    ${rows('links', texts.website, ({uri}) => linkView(uri))}
    ${rows('onlineServices', texts.online, ({uri, user}) => linkView(uri ?? user))}
    ${rows('nicknames', texts.nickname, ({name}) => name)}
    ${entriesOf(card.anniversaries).map(({kind, date}) => rowView(occasionOf(kind), dateText(date ?? {})))}
    ${textDatesOf(card).map(({kind, text}) => rowView(occasionOf(kind), writtenDateText(text)))}
    ${card.vCardProps?.filter((/** @type {any[]} */ [name]) => ['x-abrelatednames', 'x-abdate'].includes(name))
      .map((/** @type {any[]} */ [, {group}, , value]) => rowView(appleLabel(card, group) ?? texts.other, writtenDateText(value.replaceAll('\\', ''))))}
    ${rows('notes', texts.note, ({note}) => note)}
    ${book ? rowView(texts.book, bookName(book)) : ''}</dl>`;
}

const groupView = (/** @type {Card} */ group, /** @type {Card} */ card) => html`<span class="pill">${icon('people')}<a href=${linkTo('', `group:${group.id}`)}><bdi>${displayName(group)}</bdi></a>
  ${mayWrite(group) ? iconButton('close', `${texts.removeFromGroup}: ${displayName(group)}`, () => attempt(setMembership(group.id, [card.id], false))) : ''}</span>`;

export function detailView() {
  if (!page.open) {
    return html`<div class="contact none empty">${icon('people')}<p>${texts.choose}</p></div>`;
  }
  const {accountId, card, groups} = page.open;
  if (card.id !== place().card) {
    return html`<div class="contact" aria-busy="true"></div>`;
  }
  const work = [...entriesOf(card.titles), ...entriesOf(card.organizations).flatMap((each) => [each.units ?? [], each].flat())].map((each) => each?.name).filter(Boolean);
  const mail = recipientsOf(card).slice(0, 5).flatMap(({email}) => [`from:${email}`, `to:${email}`]).join(' OR ');
  return html`<section class="contact" tabindex="0" aria-labelledby="contact-name">
    <div class="tools"><span class="back">${iconButton('back', t('back'), () => go(linkTo()))}</span>
      ${mayWrite(card) ? html`<button title="${texts.edit} (e)" @click=${() => openEditor(card)}>${icon('write')} ${texts.edit}</button>
        ${iconButton('people', texts.addToGroup, () => addToGroup([card.id]))}` : ''}
      ${iconButton('move', texts.transfer, () => transfer([card.id]))}
      ${mail ? iconButton('search', texts.findMail, () => go(searchLink(mail))) : ''}
      ${exportView(filePath(accountId, card.id))}
      ${mayWrite(card) ? iconButton('trash', t('delete'), () => deleteCards([card.id])) : ''}</div>
    <header>${avatarView(card, accountId)}<div class="grow"><h2 id="contact-name"><bdi>${displayName(card) || texts.unnamed}</bdi></h2>
      <p class="soft"><bdi>${work.join(' · ')}</bdi></p></div></header>
    <div class="line">${accountOf().groups.filter(({id}) => groups.includes(id)).map((group) => groupView(group, card))}
      ${Object.keys(card.keywords ?? {}).map((label) => html`<span class="pill"><a href=${linkTo('', `label:${label}`)}><bdi>${label}</bdi></a></span>`)}</div>
    ${fieldsView(card)}</section>`;
}

export const exportView = (/** @type {string} */ path) =>
  html`<a class="button export" download href=${path} title=${texts.export} aria-label=${texts.export}>${icon('download')}</a>`;
