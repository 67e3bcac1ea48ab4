from datetime import datetime, timedelta

from django.contrib.auth.models import User
from django.db.models import Count, Sum
from django.test import TestCase, TransactionTestCase
from django.utils import timezone

from .models import Answer, Poll

# In Berlin, it is already February.
OPENED = datetime(2021, 1, 31, 23, 30, tzinfo=timezone.utc)


class SiteTests(TestCase):
    @classmethod
    def setUpTestData(cls):
        cls.poll = Poll.objects.create(title='Which lab is next? 🦆', opened=OPENED)
        cls.raft, cls.sql = [cls.poll.answer_set.create(text=text) for text in ['Raft', 'SQL']]
        User.objects.create_superuser('ann', password='secret')

    def test_lookups_find_the_poll(self):
        lookups = {
            'title__startswith': 'Which',
            'title__icontains': 'WHICH LAB',
            'title__iexact': 'which lab is next? 🦆',
            'title__regex': '^W.*next',
            'opened__year': 2021,
            'opened__month': 2,
            'opened__date': '2021-02-01',
            'answer__text': 'Raft',
        }
        for name, value in lookups.items():
            self.assertEqual(Poll.objects.get(**{name: value}).title, self.poll.title)
        self.assertEqual(Poll.objects.annotate(answers=Count('answer')).get().answers, 2)

    def test_the_list_has_no_future_polls(self):
        Poll.objects.create(title='Later', opened=timezone.now() + timedelta(days=1))
        self.assertEqual(self.client.get('/').json(), {'titles': [self.poll.title]})

    def test_each_vote_counts(self):
        self.client.post(f'/vote/{self.raft.id}')
        self.assertEqual(self.client.post(f'/vote/{self.raft.id}').json(), {'Raft': 2, 'SQL': 0})
        self.assertEqual(Answer.objects.aggregate(all=Sum('votes')), {'all': 2})

    def test_an_administrator_adds_finds_and_deletes_polls(self):
        post = lambda path, form: self.client.post(f'/admin/{path}', form, follow=True)
        self.assertContains(post('login/?next=/admin/', {'username': 'ann', 'password': 'secret'}), 'Log out')
        form = {'title': 'Tea or coffee?', 'opened_0': '2021-07-01', 'opened_1': '12:00', 'answer_set-TOTAL_FORMS': 1}
        form.update({'answer_set-INITIAL_FORMS': 0, 'answer_set-0-text': 'Tea', 'answer_set-0-votes': 0})
        self.assertContains(post('polls/poll/add/', form), 'July 2021')
        self.assertContains(self.client.get('/admin/polls/poll/?q=COFFEE'), '1 result')
        self.assertContains(self.client.get(f'/admin/polls/poll/{self.poll.id}/change/'), 'Raft')
        self.assertContains(post(f'polls/poll/{self.poll.id}/delete/', {'post': 'yes'}), 'deleted successfully')
        self.assertEqual([answer.text for answer in Answer.objects.all()], ['Tea'])


class CommittedTests(TransactionTestCase):
    def test_a_deleted_poll_takes_its_answers_with_it(self):
        poll = Poll.objects.create(title='Gone', opened=OPENED)
        Answer.objects.bulk_create(Answer(poll=poll, text=text) for text in 'abc')
        self.assertEqual(poll.delete()[0], 4)
