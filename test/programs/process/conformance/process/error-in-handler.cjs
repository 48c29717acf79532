process.on('uncaughtException', (error) => {
  console.log(error.message);
  throw error;
});
throw new Error('thrown');
