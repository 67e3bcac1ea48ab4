<?php
// The environment has the port of the SQL server. The site sends no requests and no mail.
define('DB_HOST', '127.0.0.1:' . getenv('SQL_PORT'));
define('DB_NAME', 'wordpress');
define('DB_USER', 'root');
define('DB_PASSWORD', '');
define('DB_CHARSET', 'utf8mb4');
define('DISABLE_WP_CRON', true);
define('WP_HTTP_BLOCK_EXTERNAL', true);
$table_prefix = 'wp_';

function wp_mail() {
    return true;
}

// WordPress also sends requests to itself, which PHP's server with its one process could not answer.
require_once ABSPATH . 'wp-includes/plugin.php';
add_filter('pre_http_request', fn () => new WP_Error('blocked', 'This site sends no requests.'));

require_once ABSPATH . 'wp-settings.php';
