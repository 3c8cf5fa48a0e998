// The logic of webmail's calendar and contacts that needs no browser. PageLogicTest runs this.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {readInvitation, seriesClockOf} from '../../main/resources/page/mail/attachments/icalendar.js';
import {firstDayOf, readRule} from '../../main/resources/page/mail/calendar/rule.js';
import {endAt, isoDate, isoDateTime, parse} from '../../main/resources/page/mail/calendar/time.js';
import {isEmailAddress, readLabels, writeLabels} from '../../main/resources/page/mail/contacts/card.js';
import {fullNameAfter} from '../../main/resources/page/mail/contacts/full-name.js';

test('an end time is on the day of the start, unless it is soon after midnight', () => {
  for (const [start, clock, expected] of [
    ['23:00', '02T23:45', '01T23:45'],
    ['23:00', '01T01:00', '02T01:00'],
    ['23:00', '02T23:00', '01T23:00'],
    ['10:00', '01T09:00', '01T09:00'],
  ]) {
    assert.equal(isoDateTime(endAt(parse(`2027-03-01T${start}`), parse(`2027-03-${clock}`))), `2027-03-${expected}`);
  }
});

test('a weekly series begins on the first of its weekdays', () => {
  const wednesday = parse('2027-03-03T09:00');
  for (const [rule, day] of [
    ['DAILY', '03'], ['WEEKLY', '03'], ['WEEKLY;BYDAY=FR', '05'], ['WEEKLY;BYDAY=MO,SU', '07'], ['WEEKLY;BYDAY=MO', '08'],
    ['WEEKLY;INTERVAL=2;BYDAY=MO', '15'], ['WEEKLY;INTERVAL=2;BYDAY=SU;WKST=SU', '14'],
  ]) {
    assert.equal(isoDate(firstDayOf(readRule(`FREQ=${rule}`, wednesday), wednesday)), `2027-03-${day}`, rule);
  }
});

test('a series names its zone for a guest elsewhere, and ends on a day of that zone', () => {
  for (const [start, until, userZone, zone, lastDay] of [
    [';TZID=America/New_York:20270504T190000', '20270602T035959Z', 'Asia/Tokyo', 'America/New_York', '2027-06-01'],
    [';TZID=America/New_York:20270504T190000', '20271201T000000Z', 'America/Toronto', '', '2027-11-30'],
    [';TZID=Asia/Tokyo:20270504T080000', '20270531T230000Z', 'Asia/Tokyo', '', '2027-06-01'],
    [':20270504T230000Z', '20270601T230000Z', 'Europe/Rome', 'UTC', '2027-06-01'],
    [';VALUE=DATE:20270504', '20270601', 'Asia/Tokyo', '', '2027-06-01'],
  ]) {
    const clock = seriesClockOf(readInvitation(`BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART${start}\nRRULE:FREQ=WEEKLY;UNTIL=${until}\nEND:VEVENT\nEND:VCALENDAR`), userZone);
    assert.deepEqual([clock.otherZone, isoDate(clock.lastDay)], [zone, lastDay], start);
  }
});

test('the full name follows the fields that it was made from', () => {
  const card = (full, {company, ...parts}) =>
    ({name: {full, components: Object.entries(parts).map(([kind, value]) => ({kind, value}))}, organizations: {a: {name: company}}});
  const john = {given: 'John', surname: 'Smith'};
  for (const [full, before, edit, expected] of [
    [undefined, {}, john, 'John Smith'],
    [undefined, john, {company: 'Acme'}, undefined],
    ['John Smith', john, {title: 'Dr.'}, 'Dr. John Smith'],
    ['Zoë M. Müller', {title: 'Dr.', given: 'Zoë', given2: 'M.', surname: 'Müller'}, {surname: '$& Meier'}, 'Zoë M. $& Meier'],
    ['Zoë M. Müller', {title: 'Dr.', given: 'Zoë', given2: 'M.', surname: 'Müller'}, {given2: ''}, 'Zoë Müller'],
    ['Smith, John', john, {surname: 'Jones'}, 'Jones, John'],
    ['SMITH, John', john, {given: 'Jack'}, 'SMITH, Jack'],
    ['Smith, John', john, {given: ''}, 'Smith'],
    ['Smith, John', john, {given2: 'Q'}, 'John Q Smith'],
    ['Annan, Ann', {given: 'Ann', surname: 'Annan'}, {given: 'Eve'}, 'Annan, Eve'],
    ['山田太郎', {given: '太郎', surname: '山田'}, {surname: '佐藤'}, '佐藤太郎'],
    ['John Smith (plumber)', john, {surname: 'Jones', given2: 'Q'}, 'John Jones (plumber)'],
    ['Johnny', john, {given: 'Jack'}, 'Johnny'],
    ['Ada', {}, {given: 'Ada', surname: 'King'}, 'Ada King'],
    ['Acme', {company: 'Acme'}, {company: 'Apex'}, 'Apex'],
    ['Acme', {company: 'Acme'}, john, 'John Smith'],
    ['Acme', {company: 'Acme', ...john}, {given: 'Jack'}, 'Acme'],
  ]) {
    assert.equal(fullNameAfter(card(full, before), card(full, {...before, ...edit})), expected);
  }
});

test('labels survive the field in which they are edited', () => {
  const labels = ['Rossi, Bianchi & Co', '5" disks', '"a", "b"', ' padded', 'أ، ب', 'plain'];
  assert.deepEqual(readLabels(`${writeLabels(labels)}, Friends,, "open، last`), [...labels, 'Friends', '"open', 'last']);
});

test('a contact’s email field takes exactly one address', () => {
  assert.deepEqual(['a@b.test', 'o\'neil+x@b', 'zoë@bücher.test'].filter((each) => !isEmailAddress(each)), []);
  assert.deepEqual(['renee dupont@fr.test', 'a@a.test, b@b.test', 'A <a@b.test>', 'mailto:a@b.test', 'a@b..test', 'a@b@c', 'a@'].filter(isEmailAddress), []);
});
