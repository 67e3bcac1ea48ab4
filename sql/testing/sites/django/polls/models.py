from django.db import models


class Poll(models.Model):
    title = models.CharField(max_length=200)
    opened = models.DateTimeField()

    def __str__(self):
        return self.title


class Answer(models.Model):
    poll = models.ForeignKey(Poll, on_delete=models.CASCADE)
    text = models.CharField(max_length=200)
    votes = models.PositiveIntegerField(default=0)
