import express from 'express';

const app = express();
app.post('/shows', (_, response) => response.json({}));
app.listen(3000);
