from django.contrib import admin
from django.db.models import F
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.urls import path
from django.utils import timezone

from .models import Answer, Poll


def latest(request):
    polls = Poll.objects.filter(opened__lte=timezone.now()).order_by('-opened')[:5]
    return JsonResponse({'titles': [poll.title for poll in polls]})


def vote(request, answer_id):
    answer = get_object_or_404(Answer, pk=answer_id)
    answer.votes = F('votes') + 1
    answer.save()
    return JsonResponse(dict(answer.poll.answer_set.values_list('text', 'votes')))


class AnswerInline(admin.TabularInline):
    model = Answer


admin.site.register(
    Poll,
    inlines=[AnswerInline],
    list_display=['title', 'opened'],
    list_filter=['opened'],
    search_fields=['title'],
    date_hierarchy='opened',
)

urlpatterns = [path('', latest), path('vote/<int:answer_id>', vote), path('admin/', admin.site.urls)]
