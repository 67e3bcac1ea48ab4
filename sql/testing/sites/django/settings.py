"""A site for polls, with the features of Django's tutorial. The test copies `DATABASES` from docs/sql.md."""
from documented import DATABASES

SECRET_KEY = 'only for tests'
ROOT_URLCONF = 'polls.views'
STATIC_URL = '/static/'
ALLOWED_HOSTS = ['testserver']
USE_TZ = True
TIME_ZONE = 'Europe/Berlin'
DEFAULT_AUTO_FIELD = 'django.db.models.BigAutoField'
PASSWORD_HASHERS = ['django.contrib.auth.hashers.MD5PasswordHasher']

INSTALLED_APPS = ['polls'] + [f'django.contrib.{app}' for app in ['admin', 'auth', 'contenttypes', 'sessions', 'messages']]

MIDDLEWARE = [
    'django.contrib.sessions.middleware.SessionMiddleware',
    'django.contrib.auth.middleware.AuthenticationMiddleware',
    'django.contrib.messages.middleware.MessageMiddleware',
]

PROCESSORS = [
    'django.template.context_processors.request',
    'django.contrib.auth.context_processors.auth',
    'django.contrib.messages.context_processors.messages',
]

TEMPLATES = [
    {
        'BACKEND': 'django.template.backends.django.DjangoTemplates',
        'APP_DIRS': True,
        'OPTIONS': {'context_processors': PROCESSORS},
    }
]
