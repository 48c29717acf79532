export const isDrained = ({ query }) =>
  query('redis', 'exists bull:jobs:wait bull:jobs:delayed bull:jobs:active') === 0;
