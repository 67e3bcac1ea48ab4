import { RecentContacts } from './recent-contacts';

let nowMs = 0;

test('a store counts as heard for a few seconds, and so does a snapshot', () => {
  const contacts = new RecentContacts(() => nowMs);
  expect(contacts.inspect()).toEqual({ heard: [], receivesSnapshot: false });
  contacts.hear(2);
  contacts.hearSnapshot();
  nowMs += 3_000;
  expect(contacts.inspect()).toEqual({ heard: [2], receivesSnapshot: true });
  nowMs += 30_000;
  expect(contacts.inspect()).toEqual({ heard: [], receivesSnapshot: false });
});

test('a store whose stream has ended is not heard until it sends again', () => {
  const contacts = new RecentContacts(() => nowMs);
  contacts.hear(2);
  contacts.hear(3);
  contacts.forget(2);
  expect(contacts.inspect().heard).toEqual([3]);
  contacts.hear(2);
  expect(contacts.inspect().heard).toEqual([3, 2]);
});
