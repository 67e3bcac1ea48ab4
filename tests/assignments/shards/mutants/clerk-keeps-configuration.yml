# The clerk asks the controller only once, so it never finds a shard that has moved.
file: clerk.ts
find: |
  configuration = (await controller.latest()) ?? configuration;
replace: |
  configuration ??= await controller.latest();
