<template>shop</template>
